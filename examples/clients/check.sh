#!/bin/sh
# Generates Python and Go code from kv.proto and runs the examples' tests.
# With SERVER=host:50051, also runs the examples against that server, with KV_CREDENTIALS or KV_PLAINTEXT_TOKEN if set.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
proto=$here/../../proto/src/main/protobuf
missing=""
for tool in python3 go; do
    command -v "$tool" > /dev/null || missing="$missing $tool"
done
if [ -n "$missing" ]; then
    echo "examples-check needs python3 (3.15 or newer) and go (1.27 or newer); not found:$missing" >&2
    exit 1
fi
"$here/../../build/python-check"

if [ -n "${KV_CREDENTIALS:-}" ]; then
    KV_CREDENTIALS=$(cd "$KV_CREDENTIALS" && pwd) # The Go example runs in another directory.
fi

work=$here/target
mkdir -p "$work/bin"
if [ ! -x "$work/python/bin/python" ]; then
    python3 -m venv "$work/python"
fi
"$work/python/bin/pip" install --quiet --disable-pip-version-check grpcio grpcio-tools grpcio-status
protoc() { "$work/python/bin/python" -m grpc_tools.protoc -I "$proto" "$@" kvcluster/v1/kv.proto kvcluster/v1/ring.proto; }

echo "== Python"
mkdir -p "$work/generated"
protoc "--python_out=$work/generated" "--grpc_python_out=$work/generated"
export PYTHONPATH="$work/generated:$here/python"
"$work/python/bin/python" "$here/python/test_kv.py"
if [ -n "${SERVER:-}" ]; then "$work/python/bin/python" "$here/python/kv.py" "$SERVER"; fi

echo "== Go"
cd "$here/go"
GOBIN=$work/bin go install google.golang.org/protobuf/cmd/protoc-gen-go google.golang.org/grpc/cmd/protoc-gen-go-grpc
PATH=$work/bin:$PATH
protoc --go_out=module=kvcluster.io:. --go-grpc_out=module=kvcluster.io:.
go vet ./...
go test ./...
if [ -n "${SERVER:-}" ]; then go run . "$SERVER"; fi
