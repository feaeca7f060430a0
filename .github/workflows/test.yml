# Runs the quick suites on each system, and the slow suites on Debian, in parallel jobs.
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

  slow:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        # Together, the group `slow` of scripts/suites/runSuites.mjs. A unit test compares them.
        include:
          - name: checks
            scripts: check:svelte check:imports check:unused test:compat test:size sim:rooms test:clone
          - name: durability
            scripts: test:durability test:network
          - name: rooms
            scripts: test:rooms
          - name: pages
            scripts: test:pages test:components
          - name: package
            scripts: test:package test:released test:git-install test:languages
          - name: interop
            scripts: test:interop
    runs-on: ubuntu-latest
    # The suites use Debian 12's packages, create network namespaces and mount small disks.
    container:
      image: node:22-bookworm
      options: --init --privileged --shm-size 2g
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      # The checkout belongs to the runner's user, and some suites run git in it.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ matrix.scripts }}
      # Also after a success, for the durations.
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: test-results-${{ matrix.name }}
          path: test-results
