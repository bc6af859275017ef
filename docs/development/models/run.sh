#!/bin/bash
# Checks the configurations in runs.txt with TLC and compares each result with the expected one.
# Usage: ./run.sh TLA2TOOLS_JAR [NAME_PATTERN]
#   LONG=1     includes the runs named long-*
#   LIMIT=3600 time limit per run, in seconds
#   LOGS=DIR   keeps TLC's logs in this existing directory (absolute path)
#
# A line of runs.txt is: name | parameters | script | disabled rules | "ok" or the property that must be violated.
#   script                          model      parameters
#   PATH, Live:PATH                 Move       R W epochs lost-disks [store that is down]
#   C:PATH:OLD:NEW:NEW_R:NEW_W      Change     R W epochs lost-disks
#   T:PATH                          Tombstone  none
#   W:                              Watermark  none
#   L:WRITES[:PROPERTY]             Link       east-replicas west-replicas repair-from [restart|replace]
#   K:LEADERS[+reads]               Ownership  R W entries writes
#   M:PATH                          OwnMove    part
#   S:                              Semisync   Q epochs entries
#   R:[PROPERTY]                    Recovery   part
#   V:                              Votes      epochs
#   X:                              Cut        quorum|raft
#   H:[PROPERTY]                    Handover   onward|return epochs writes lost-disks
#   E:                              Loops      none
# PATH names a sequence of move phases that the model defines.
# WRITES lists the writes in timestamp order: +E is a put in the cluster East, and -W a delete in West.
jar=$(realpath "${1:?path of tla2tools.jar}"); want=${2:-.}; cd "$(dirname "$0")" || exit 2
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT; bad=0
move="refuse since persist storeId writeBoth holdBoth holdAlways freshAcks ackFence copyBarrier copyEpoch copyProof copyFresh copyReads readNewStep doneBarrier backStep backBarrier barrierBoth dropFence dropBarrier lostSame lostAcks lostGone cas"
tomb="joinEmpty gcMoving gcHints leaverDropsHints"
change="refuse writeBoth holdBoth copyProof proveAll doneBarrier backBarrier barrierBoth"
own="fenceQuorum fencedAnswer refuse refuseRepair refuseReads ackCheck durable question unknown genMessage oneGen notYet reset adoptGen firstAdopt demoteAdopted floor readIndex"
ownmove="fenceBoth fenceEpoch copyApplied frozenCopy"
mark="promise waitLeaver asBegun allPairs"
link="hold remoteFloor asBegun restart unlimitedFeed delivered majority coordinator mergeFirst"
semi="fence fenceFirst truncate ownEpoch lastEpoch reach"
recovery="epochFence refuse mute stopServing neverJoin copyAll unanimous compare lastTerm"
votes="everySet commitFirst recovery"
cut="hold majorities leaders latestTerm durable spoilMajority restartSpoils confirmAfter"
handover="ownTerm closingEntry unbroken leaderWaits followerWaits skipLate readySource transferLeavers lossResets proof"
loops="ascending unlockKnown readWaits storedByAll"
link_config() { # east-replicas west-replicas repair-from fault writes invariants
  local east=(D E F) west=(A B C) top=$((${#5} / 2)) from_west=() deletes=() v IFS=,
  for ((v = 1; v <= top; v++)); do
    [[ ${5:2*v-2:1} == - ]] && deletes+=("$v")
    [[ ${5:2*v-1:1} == W ]] && from_west+=("$v")
  done
  printf ' East = {%s}\n West = {%s}\n Faults = {%s}\n' "${east[*]:0:$1}" "${west[*]:0:$2}" "${4:+\"$4\"}"
  printf ' Top = %s\n FromWest = {%s}\n Deletes = {%s}\n RepairFrom = %s\n' "$top" "${from_west[*]}" "${deletes[*]}" "$3"
  printf 'SPECIFICATION Spec\nSYMMETRY Sym\nINVARIANTS %s\n' "${6:-NoLoss NotResurrected Agree Collected}"
}
one() { # name numbers script minus expected
  local name=$1 script=$3 minus=" $4 " expected=$5 module=Move all=$move rules="" r start=$SECONDS found
  read -r R W epochs lost down <<<"$2"
  case $script in
    T:*) module=Tombstone all=$tomb ;; W:*) module=Watermark all=$mark ;; C:*) module=Change all=$change ;; M:*) module=OwnMove all=$ownmove ;;
    K:*) module=Ownership all=$own ;;  S:*) module=Semisync all=$semi ;; R:*) module=Recovery all=$recovery ;; L:*) module=Link all=$link ;;
    V:*) module=Votes all=$votes ;; X:*) module=Cut all=$cut ;; H:*) module=Handover all=$handover ;; E:*) module=Loops all=$loops ;;
  esac
  for r in $all; do [[ $minus == *" $r "* ]] || rules+=", \"$r\""; done
  { printf 'CONSTANTS A = A\n B = B\n C = C\n Rules = {%s}\n' "${rules#, }"
    if [[ $script == C:* ]]; then
      IFS=: read -r _ path old new r1 w1 <<<"$script"
      printf ' D = D\n E = E\n Script <- %s\n Old = {%s}\n New = {%s}\n R0 = %s\n W0 = %s\n R1 = %s\n W1 = %s\n MaxEpoch = %s\n MaxLost = %s\n' \
        "$path" "$(sed 's/./&, /g; s/, $//' <<<"$old")" "$(sed 's/./&, /g; s/, $//' <<<"$new")" "$R" "$W" "$r1" "$w1" "$epochs" "$lost"
    fi
    [[ $script == [RW]:* ]] && printf ' D = D\n'
    [[ $script != [KSCRWLVXHE]:* ]] && printf ' D = D\n Script <- %s\n' "${script#*:}"
    [[ $module == Move ]] && printf ' R = %s\n W = %s\n MaxEpoch = %s\n MaxLost = %s\n Down = {%s}\n' "$R" "$W" "$epochs" "$lost" "$down"
    case $script in
      C:*)    printf 'SPECIFICATION Spec\nINVARIANTS %s\n' "$([[ $expected == Vacuous ]] && echo Vacuous || echo NoStaleRead NoLoss)" ;;
      T:*)    printf 'SPECIFICATION Spec\nINVARIANT NotResurrected\n' ;;
      W:*)    printf 'SPECIFICATION Spec\nINVARIANT %s\n' "$([[ $expected == Vacuous ]] && echo Vacuous || echo NoLoss)" ;;
      L:*)    IFS=: read -r _ writes property <<<"$script"; link_config "$R" "$W" "$epochs" "$lost" "$writes" "$property" ;;
      K:*)    printf ' W1 = W1\n W2 = W2\n L1 = L1\n L2 = L2\n R = %s\n W = %s\n MaxLog = %s\n Writes = {%s}\n' "$R" "$W" "$epochs" "$([[ $lost == 2 ]] && echo W1, W2 || echo W1)"
              printf ' Leaders = {%s}\n Reads = %s\nSPECIFICATION Spec\nSYMMETRY Sym\nINVARIANTS %s\n' "$([[ $script == *2* ]] && echo L1, L2 || echo L1)" "$([[ $script == *reads* ]] && echo TRUE || echo FALSE)" \
                "$([[ $expected == Vacuous ]] && echo Vacuous || echo NoLoss NoLate NoStaleRead StrongRead CasSound NoGhost NoRevival Once)" ;;
      M:*)    printf ' Part = "%s"\nSPECIFICATION Spec\nSYMMETRY Sym\nINVARIANTS %s\n' "$R" "$([[ $expected == Vacuous ]] && echo Vacuous || echo NoLoss NoLate)" ;;
      S:*)    printf ' None = None\n Q = %s\n MaxEpoch = %s\n MaxLen = %s\nSPECIFICATION Spec\nSYMMETRY Sym\nINVARIANTS %s\n' "$R" "$W" "$epochs" "$([[ $expected == Vacuous ]] && echo Vacuous || echo NoLoss)" ;;
      R:*)    printf ' Part = "%s"\nSPECIFICATION Spec\nINVARIANTS %s\n' "$R" "$([[ $script == R: ]] && echo NoLoss Sealed NoRevival Stopped BestLog || echo "${script#R:}")" ;;
      V:*)    printf ' MaxEpoch = %s\nSPECIFICATION Spec\nINVARIANT %s\n' "$R" "$([[ $expected == Vacuous ]] && echo Vacuous || echo KnowsLeaders)" ;;
      X:*)    printf ' D = D\n E = E\n Raft = %s\nSPECIFICATION Spec\nINVARIANT %s\n' "$([[ $R == raft ]] && echo TRUE || echo FALSE)" "$([[ $expected == Vacuous ]] && echo Vacuous || echo Ordered)" ;;
      H:*)    printf ' Returns = %s\n MaxEpoch = %s\n MaxWrites = %s\n MaxLost = %s\nSPECIFICATION Spec\nSYMMETRY Sym\nINVARIANTS %s\n' "$([[ $R == return ]] && echo TRUE || echo FALSE)" \
                "$W" "$epochs" "$lost" "$([[ $script == H: ]] && echo NoLostUpdate NoStaleRead InOrder Available || echo "${script#H:}")" ;;
      E:*)    printf 'SPECIFICATION Spec\nINVARIANTS %s\n' "$([[ $expected == Vacuous ]] && echo Vacuous || echo NoLostUpdate Atomic NoLoss NoDeadlock)" ;;
      Live:*) printf 'SPECIFICATION LiveSpec\nPROPERTY Ends\n' ;;
      *)      printf 'SPECIFICATION Spec\nSYMMETRY Sym\nINVARIANTS %s\n' "$([[ $expected == Vacuous ]] && echo Vacuous || { [[ $minus == *lostGone* ]] && echo NoStaleRead || echo NoStaleRead NoLoss; })" ;;
    esac; } > "$work/$name.cfg"
  timeout "${LIMIT:-3600}" java -XX:+UseSerialGC -Xmx5g -cp "$jar" tlc2.TLC -workers 1 -deadlock -metadir "$work/$name" -config "$work/$name.cfg" "$module.tla" > "${LOGS:-$work}/$name.log" 2>&1
  found=$(grep -oE 'Invariant [A-Za-z]+ is violated|Temporal properties were violated|No error has been found' "${LOGS:-$work}/$name.log" | head -1)
  case $found in "No error"*) found=ok ;; Invariant*) found=$(cut -d' ' -f2 <<<"$found") ;; Temporal*) found=Ends ;; *) found="unfinished" ;; esac
  [[ $found == "$expected" ]] && r=as-expected || { r=UNEXPECTED; bad=1; }
  printf '%-16s %-10s %-15s -{%s} %s (%s) %ss, %s states\n' "$name" "$2" "$script" "$4" "$found" "$r" $((SECONDS-start)) "$(grep -oE '[0-9,]+ distinct' "${LOGS:-$work}/$name.log" | tail -1 | cut -d' ' -f1)"
  rm -rf "${work:?}/$name"
}
while IFS='|' read -r name numbers script minus expected; do
  read -r name <<<"$name"; read -r numbers <<<"$numbers"; read -r script <<<"$script"; read -r minus <<<"$minus"; read -r expected <<<"$expected"
  [[ -z $name || $name == \#* || ! $name =~ $want ]] && continue
  [[ $name == long-* && -z $LONG ]] && continue
  one "$name" "$numbers" "$script" "$minus" "$expected" </dev/null
done < runs.txt
exit $bad
