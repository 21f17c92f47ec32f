# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S16-power-loss.fault.yaml.
# Replicas sync the WAL before they acknowledge a write, which adds the fsync latency to every
# write.
name: synced writes survive a power failure
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 }, storage: { kind: log, fsync: always } }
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
