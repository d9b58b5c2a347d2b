name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: swift:6.3-bookworm
      # The tests make network namespaces and mounts, and some wait until an orphaned process is reaped.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Prepare the container
        run: |
          apt-get update && apt-get install --yes make
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
