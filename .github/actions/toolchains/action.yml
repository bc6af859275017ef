name: Install toolchains
description: Installs Python, Go, Node.js and micromamba, with which "make lint" installs and runs its tools.
runs:
  using: composite
  steps:
    - uses: actions/setup-python@v6
      with: {python-version-file: .python-version}
    - uses: actions/setup-go@v6
      with: {go-version-file: examples/clients/go/go.mod, cache: false}
    - uses: actions/setup-node@v6
      with: {node-version: "26"}
    - uses: mamba-org/setup-micromamba@v2
      with: {init-shell: none}
