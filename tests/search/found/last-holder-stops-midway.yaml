# Run with --seed 247
name: the last holder of a key is wiped after copying it to one of two replicas
duration: 62s
realistic: false
cluster:
  nodes: 6
  membership: { period: 334ms, remove: 6667ms, joinRetry: 1667ms }
  replication: { clock: wall }
  ring: { policy: auto }
workload: { operations: [{ at: 10s, operation: create, key: k1, value: v2.39, coordinator: n2 }] }
faults:
  - { at: 43s, crash: { nodes: n6, restartAfter: 8ms, wipe: true } }
  - { at: 43s, crash: { nodes: n4, restartAfter: 5ms, wipe: true } }
  - { at: 43s, pause: { nodes: [n3, n4, n5, n6], for: 400ms } }
  - { at: 43300ms, link: { hold: true, from: n5, for: 200ms } }
  - { at: 43500ms, pause: { nodes: n6, for: 200ms } }
  - { at: 43540ms, crash: { nodes: n5, restartAfter: 90ms, wipe: true } }
expect: [stabilizes]
