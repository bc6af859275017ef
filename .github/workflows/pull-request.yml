name: Pull request
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", cache: maven}
      - uses: ./.github/actions/free-disk
      - uses: ./.github/actions/toolchains
      - run: .ci/run
  images:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", cache: maven}
      # The images must start even if only the owner can read the checkout.
      - run: chmod -R go= . && umask 077 && make image-check container-check
  k3d:
    runs-on: ubuntu-24.04
    # The maximum for a hosted runner. No duration has been measured on k3d.
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", cache: maven}
      - uses: ./.github/actions/free-disk
      # The runner has Docker, Helm, kubectl and Go.
      - name: Install k3d
        run: |
          go install github.com/k3d-io/k3d/v5@v5.9.0
          echo "$(go env GOPATH)/bin" >> "$GITHUB_PATH"
      # A private repository's runner has two cores, which the scenarios share with four Kubernetes nodes.
      - run: make e2e-k3d E2E_ARGS="-De2e.slowness=$([ "$(nproc)" -ge 4 ] && echo 1 || echo 3)"
        timeout-minutes: 340
      - uses: actions/upload-artifact@v7
        if: failure()
        with: {name: k3d-failures, path: e2e/target/failures}
  macos:
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: make test-unit MODULE=client
      - run: make test-unit MODULE=cli
      # Starts a standalone node.
      - run: make spring-check
