#!/bin/sh
# Runs unmodified framework integrations against the Redis port at HOST:PORT. The cluster needs scripts and splitLargeTransactions.
# Usage: check.sh HOST:PORT [LANGUAGE]...
set -eu
here=$(cd "$(dirname "$0")" && pwd)
work=$here/target
REDIS_HOST=${1%:*} REDIS_PORT=${1##*:}
export REDIS_HOST REDIS_PORT REDIS_URL="redis://$1"
shift
[ $# -gt 0 ] || set -- python node php ruby go java exporter
mkdir -p "$work"

needs() { # command, Debian packages
    command -v "$1" > /dev/null || { echo "the Redis integrations need $1: run apt-get install $2" >&2; exit 1; }
}

"$here/../../build/python-check"
# Each client's retry settings are checked through a proxy that loses a reply.
[ -n "${REDIS_LOSSY_URL:-}" ] || exec python3 "$here/lossy.py" "$REDIS_HOST" "$REDIS_PORT" "$0" "$REDIS_HOST:$REDIS_PORT" "$@"

for language in "$@"; do
    echo "== $language"
    cd "$here/$language"
    case $language in
        python)
            [ -x "$work/python/bin/python" ] || python3 -m venv "$work/python"
            "$work/python/bin/pip" install --quiet --disable-pip-version-check -r requirements.txt
            "$work/python/bin/python" -B check.py
            "$work/python/bin/python" -B query_cache.py
            ;;
        node)
            needs npm npm
            mkdir -p "$work/node" && cp package.json check.mjs "$work/node" && cd "$work/node"
            npm install --silent --no-audit --no-fund
            node check.mjs
            ;;
        php)
            needs php "php-cli php-redis php-laravel-framework php-symfony-cache"
            php -d session.save_handler=redis -d "session.save_path='tcp://$REDIS_HOST:$REDIS_PORT?database=6'" -d redis.session.locking_enabled=1 check.php
            php laravel.php
            php symfony.php
            ;;
        ruby)
            needs ruby "ruby ruby-activesupport ruby-redis"
            ruby check.rb
            ;;
        go)
            needs go golang
            go run .
            ;;
        java)
            "$here/../../mvnw" -B -q compile dependency:build-classpath -Dmdep.outputFile=target/classpath
            "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "target/classes:$(cat target/classpath)" Check
            ;;
        exporter)
            needs prometheus-redis-exporter prometheus-redis-exporter
            needs redis-cli redis-tools
            python3 -B check.py
            ;;
    esac
done
