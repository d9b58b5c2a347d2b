name: Check release

on:
  schedule:
    - cron: "17 2 * * 1"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    # The most that GitHub allows a job.
    timeout-minutes: 360
    container:
      image: swift:6.3-bookworm
      # The tests make network namespaces and mounts, and some wait until an orphaned process is reaped.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          # The tests of upgrades build an earlier commit.
          fetch-depth: 0
          persist-credentials: false
      - name: Prepare the container
        run: |
          apt-get update && apt-get install --yes make
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: make check-release
      # The container engines have run only on cgroup v1, and GitHub's machines have cgroup v2.
      - if: ${{ !cancelled() }}
        run: make check-platforms ENGINES=0
      # It repeats the Swift tests with other compiler flags, so a release does not wait for it.
      - if: ${{ !cancelled() && github.event_name == 'schedule' }}
        run: make test-plain
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ github.run_attempt }}
          path: |
            .build-check-release
            .build-check-platforms
            .build-nights
            .build-fuzz/*/crash-*
            .build-fuzz/*/leak-*
            .build-fuzz/*/oom-*
            .build-fuzz/*/timeout-*
          include-hidden-files: true
