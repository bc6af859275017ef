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
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: .ci/run
  k3d:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", cache: maven}
      # The runner has Docker, Helm, kubectl and Go.
      - name: Install k3d
        run: |
          go install github.com/k3d-io/k3d/v5@v5.8.3
          echo "$(go env GOPATH)/bin" >> "$GITHUB_PATH"
      - run: make e2e-k3d
      - uses: actions/upload-artifact@v7
        if: failure()
        with: {name: k3d-failures, path: e2e/target/failures}
  macos:
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: make test-unit MODULE=client
      - run: make test-unit MODULE=cli
