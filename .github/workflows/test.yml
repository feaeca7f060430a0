# Runs `npm test` on each system, and the rest of `npm run test:all` on Debian, in parallel jobs.
name: Test

on:
  push:
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, node: 26 }
          - { os: ubuntu-latest, node: current }
          - { os: macos-latest, node: 26 }
          - { os: windows-latest, node: 26 }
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
        # Together, the tier `all` of scripts/suites/suites.mjs. A unit test compares them.
        include:
          - {
              name: checks,
              suites: 'svelte,format,imports,unused,compat,compat-css,size,sim-rooms,unit-slow',
            }
          - { name: durability, suites: 'durability,network' }
          - { name: rooms-1, suites: 'rooms --shard=1/3' }
          - { name: rooms-2, suites: 'rooms --shard=2/3' }
          - { name: rooms-3, suites: 'rooms --shard=3/3' }
          - { name: pages, suites: 'pages,components' }
          - { name: package, suites: 'package,examples,firefox,released,git-install,languages' }
          - { name: interop, suites: 'interop' }
    runs-on: ubuntu-latest
    # The suites use Debian 12's packages, create network namespaces and mount small disks.
    container:
      image: python:3.15-bookworm
      options: --init --privileged --shm-size 2g
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      # The checkout belongs to the runner's user, and some suites run git in it.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ matrix.suites }}
      # Also after a success, for the durations.
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: test-results-${{ matrix.name }}
          path: test-results
