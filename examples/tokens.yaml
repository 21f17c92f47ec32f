# yaml-language-server: $schema=../scenario.schema.json
# One of 12 nodes fails, and the others take over its keys. See docs/guides/quorums.md.
name: tokens
duration: 10s
cluster:
  nodes: 12
  ring: { hash: murmur3, tokens: 16 }
  replication: { n: 3, r: 2, w: 2, offerRetry: 2s }
workload: { clients: 1, ratePerClient: 1/s, keys: 1000, mix: { read: 100% } }
faults:
  - { at: 2s, crash: n12 }
  - { at: 2s, removeOwner: n12 }
