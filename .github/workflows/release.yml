# The long searches and third-party suites. They use fresh seeds, so a failure may be older than the last commit.
name: Release tests

on:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    # The suites use Debian 12's packages.
    container:
      image: python:3.15-bookworm
      options: --init --shm-size 2g
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: node scripts/setup/installSystemPackages.mjs --release
      - run: npm run suite -- release,weekly
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: test-results
          path: test-results
