name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  # Together, these jobs run what .ci/run runs without arguments.
  gate:
    strategy:
      fail-fast: false
      matrix:
        goals:
          - lint
          - test test-lsm
          - test-integration SHARD=1/3
          - test-integration SHARD=2/3
          - test-integration SHARD=3/3
          - model QUICK=1
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: .ci/run ${{ matrix.goals }}

  fingerprints:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: make bundles
      - run: npx jest --ci golden
