# yaml-language-server: $schema=../../scenario.schema.json
# A replica misses a delete and stays down until the hint expires and the others purge the
# tombstone. They then copy the deleted value from it.
name: a deleted value comes back
duration: 50s
cluster:
  nodes: 3
  replication: { n: 3, r: 2, w: 2, hints: { window: 5s }, tombstoneGrace: 10s, forgetUnheard: true }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 8s..9s, crash: { nodes: n3, restartAfter: 20s } }
workload:
  operations:
    - { at: 6s..7s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 10s..11s, operation: delete, key: cart, value: v0, coordinator: n1 }
    - { at: 35s..40s, operation: read, key: cart, coordinator: n2 }
expect:
  - deletesStayDeleted
