name: Free disk space
description: Deletes unused SDKs from a hosted runner, which guarantees only 14 GB. RaftMemoryE2E alone needs 12 GiB.
runs:
  using: composite
  steps:
    - if: runner.environment == 'github-hosted'
      shell: bash
      run: |
        for sdk in /usr/share/dotnet /usr/share/swift /usr/local/lib/android /usr/local/.ghcup; do sudo rm -rf "$sdk"; done
        df -h .
