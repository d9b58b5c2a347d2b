name: Check release

on:
  schedule:
    - cron: "17 2 * * 1"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        run: |
          suites=$(make --silent release-suites)
          echo "suites=$suites" >>"$GITHUB_OUTPUT"
        env:
          # It repeats the Swift tests with other compiler flags, so a release does not wait for it.
          MORE_SUITES: ${{ github.event_name == 'schedule' && 'test-plain' || '' }}

  # GitHub ends a job after six hours, so each suite has its own.
  check:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 330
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
      - run: make check-release SUITES="$SUITE"
        env:
          SUITE: ${{ matrix.suite }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.suite }}
          path: |
            .build-check-release
            .build-nights
          include-hidden-files: true
