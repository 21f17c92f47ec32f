# yaml-language-server: $schema=../../scenario.schema.json
# All nodes crash after truncating the WAL but before its snapshot is durable, and restart with no
# data.
name: the WAL is truncated before the snapshot is durable
duration: 60s
cluster:
  nodes: 3
  replication: { n: 3, r: 2, w: 2, timeout: 200ms }
  storage: { kind: log, snapshotEvery: 5, renameBeforeTruncate: false }
network: { latency: { distribution: uniform, min: 1ms, max: 20ms } }
disk: { latency: 1ms, fsync: 100ms }
workload:
  operations:
    - { at: 10s, operation: create, key: k1, value: first }
    - { at: 11s, operation: create, key: k2, value: first }
    - { at: 12s, operation: create, key: k3, value: first }
    - { at: 13s, operation: create, key: k4, value: first }
    - { at: 14s, operation: create, key: k5, value: first }
    - { at: 19s, operation: read, key: k1 }
faults:
  - { when: snapshotBegun, after: 140ms..180ms, crash: { nodes: [n1, n2, n3], restartAfter: 5s } }
expect:
  - acknowledgedWritesSurvive
