# Runs the quick suites. `.ci/run` also runs the slow ones, and needs root on Debian.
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
