name: Nightly

on:
  workflow_dispatch:
  schedule:
    - cron: '23 1 * * *'

permissions:
  contents: read

jobs:
  slow:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, lsm]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      # The tests of rollbacks build earlier releases from the history.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - run: .ci/run test-slow-${{ matrix.part }}

  search:
    strategy:
      fail-fast: false
      matrix:
        scenario: [production, zones]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      SCENARIO: ${{ matrix.scenario }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: make bundles
      # The number of the run selects the seeds, so no night repeats another.
      - run: |
          first=$((GITHUB_RUN_NUMBER * 100000))
          ./Application search "testcases/$SCENARIO.yaml" --faults \
            --seeds "$first..$((first + 999))" --out search.json
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reproducers-${{ matrix.scenario }}
          path: |
            search.json
            shrunk

  settings:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: |
          first=$((GITHUB_RUN_NUMBER * 1000))
          make test-settings SETTINGS="$first..$((first + 299))"
      # A job that times out is canceled, and leaves the setting that did not finish.
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v7
        with:
          name: reproducers-settings
          path: shrunk
