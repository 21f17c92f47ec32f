# Searches scenario.yaml every night. Copy this file to .github/workflows/search.yml.
name: Search

on:
  workflow_dispatch:
  schedule:
    - cron: '17 2 * * *'

permissions:
  contents: read

env:
  SCENARIO: scenario.yaml
  SEEDS: 3000

jobs:
  shard:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    env:
      SHARD: ${{ matrix.shard }}
      SHARDS: ${{ strategy.job-total }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      # Only the merge gives the verdict: a shard alone may be undecided.
      - continue-on-error: true
        run: |
          node_modules/.bin/ringsim search "$SCENARIO" --faults --seeds "$SEEDS" \
            --shard "$SHARD/$SHARDS" --no-shrink --out "shards/$SHARD.json"
      - uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.shard }}
          path: shards
          if-no-files-found: error
          overwrite: true

  merge:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
          merge-multiple: true
      - run: node_modules/.bin/ringsim search --merge shards/*.json
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: shrunk
          path: shrunk
          overwrite: true
