name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  check:
    uses: ./.github/workflows/check-release.yml

  build:
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    container:
      # A program that is built on a later system would need its glibc.
      image: swift:6.3-bookworm
      # buildah mounts file systems.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Prepare the container
        run: |
          apt-get update && apt-get install --yes make
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make release-files TAG="$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.architecture }}
          path: .build-files
          include-hidden-files: true
          if-no-files-found: error

  publish:
    needs: [test, check, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    container:
      image: swift:6.3-bookworm
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Prepare the container
        run: |
          apt-get update && apt-get install --yes make
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/download-artifact@v8
        with:
          # Not the logs that an earlier attempt of the checks has left.
          pattern: "{amd64,arm64}"
          path: .build-files
          merge-multiple: true
      - run: make publish TAG="$GITHUB_REF_NAME"
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
