# Runs the quick suites on each system, and all suites on Debian.
name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, node: 20 }
          - { os: ubuntu-latest, node: current }
          - { os: macos-latest, node: lts/* }
          - { os: windows-latest, node: lts/* }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      # Installs the dependencies and finds Chromium by itself.
      - run: npm test

  all:
    runs-on: ubuntu-latest
    # The suites use Debian 12's packages, create network namespaces and mount small disks.
    container:
      image: node:22-bookworm
      options: --init --privileged --shm-size 2g
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      # The checkout belongs to the runner's user, and some suites run git in it.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: test-results
          path: test-results
