# Kills the command of "kv lock" if its JVM cannot. $1 names an environment variable that only the command has.
# The JVM writes these lines to standard input:
#   guard PID        the command's process ID
#   kill-in SECONDS  the remaining lease; the JVM is paused if no later line arrives in time
#   disarm           exit and kill nothing
# The input ends without "disarm" if the JVM was killed.
marker=$1
members=
timer=

children() {
    if [ -e "/proc/$$/task/$$/children" ]; then
        for list in /proc/"$1"/task/*/children; do
            pids=
            read -r pids < "$list"
            echo "$pids"
        done
    else
        ps -A -o pid= -o ppid= | while read -r child parent; do
            [ "$parent" != "$1" ] || echo "$child"
        done
    fi
}

# Stops a process and its descendants. A stopped process cannot fork or orphan a child during the search.
freeze() {
    case "$frozen " in *" $1 "*) return ;; esac
    kill -s STOP "$1" || return
    frozen="$frozen $1"
    for child in $(children "$1"); do freeze "$child"; done
}

signal() {
    frozen=
    for pid in $members; do freeze "$pid"; done
    for file in $(grep -l -F "$marker=" /proc/[0-9]*/environ); do
        file=${file#/proc/}
        freeze "${file%/environ}"
    done
    members=$frozen
    kill -s "$1" $members
    kill -s CONT $members
}

cancel_timer() {
    [ -z "$timer" ] || { kill -s PROF "$timer"; wait "$timer"; }
}

# Signals for the command may be sent to its whole process group, so the timer uses two that control no daemon.
trap '' HUP INT QUIT TERM TSTP PIPE ALRM USR1 USR2
trap 'signal KILL; exit' VTALRM
echo ready
exec > /dev/null

while read -r verb argument; do
    case $verb in
        guard) members=$argument ;;
        kill-in)
            cancel_timer
            (
                trap 'kill -s KILL $!; wait; exit' PROF
                sleep "$argument" &
                wait $! && kill -s VTALRM $$
            ) &
            timer=$!
            ;;
        disarm) cancel_timer; exit ;;
    esac
done

signal TERM
sleep 1 &
wait $!
signal KILL
cancel_timer
