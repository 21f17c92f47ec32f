# yaml-language-server: $schema=../../scenario.schema.json
# n3 is down and misses a delete. Before it returns, the hint for it expires, and n1 and n2 purge
# the tombstone. No record of the delete remains, so they copy the old value back from n3.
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
