# yaml-language-server: $schema=../../scenario.schema.json
# During a partition, one replica stores a write, and another node keeps it as a hint, which counts
# toward the quorum. Both lose their disks, so the write is lost although only one replica failed.
name: a write is lost with its hint
duration: 60s
cluster:
  nodes: 4
  membership: { protocol: swim }
  replication: { n: 3, r: 2, w: 2, quorum: sloppy, hints: { window: 1min, countTowardW: true } }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 15s..16s, partition: { groups: [[n1, n4], [n2, n3]], for: 25s } }
  - { at: 33s..35s, crash: { nodes: [n1, n4], restartAfter: 3s, wipe: true } }
workload:
  operations:
    - { at: 10s..11s, operation: create, key: book, value: v0, coordinator: n1 }
    - { at: 30s..31s, operation: update, key: book, value: v1, coordinator: n1 }
    - { at: 50s..55s, operation: read, key: book, coordinator: n2 }
expect:
  - acknowledgedWritesSurvive
