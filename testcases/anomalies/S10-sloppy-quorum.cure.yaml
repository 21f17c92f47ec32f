# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S10-sloppy-quorum.fault.yaml.
# As with Riak's PW setting, hints do not count, so the write is not acknowledged.
name: a write needs a quorum of replicas
duration: 60s
cluster:
  nodes: 5
  membership: { protocol: swim }
  replication: { n: 3, r: 2, w: 2, quorum: sloppy, hints: { countTowardW: false } }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 15s..16s, partition: { groups: [[n1, n2], [n3, n4, n5]], for: 40s } }
workload:
  operations:
    - { at: 10s..11s, operation: create, key: book, value: v0, coordinator: n1 }
    - { at: 40s..42s, operation: update, key: book, value: v1, coordinator: n3 }
    - { at: 45s..47s, operation: read, key: book, coordinator: n1 }
expect:
  - acknowledgedWritesSurvive
