# yaml-language-server: $schema=../../scenario.schema.json
# Replicas acknowledge a write without calling fsync. All nodes then lose power, and the write is
# lost on every replica.
name: a power failure loses unsynced writes
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 }, storage: { kind: log, fsync: never } }
network: { latency: { distribution: uniform, min: 1ms, max: 20ms } }
disk: { latency: 1ms, fsync: 10ms }
workload:
  operations:
    - { at: 10s, operation: create, key: k, value: first }
    - { at: 40s, operation: read, key: k }
faults:
  - when: { event: completed, key: k }
    after: 1ms..50ms
    crash: { nodes: [n1, n2, n3, n4, n5], restartAfter: 5s, unsynced: lost }
expect:
  - acknowledgedWritesSurvive
