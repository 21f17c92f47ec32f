# With --seed 1, n2 rejects the ballot of a retry, and only n2 and n3 together have its evidence.
duration: 25s
realistic: false
cluster: { nodes: 3, preset: production }
network: { latency: 2ms }
workload:
  operations:
    - { at: 14s, operation: increment, key: k1, value: '1', coordinator: n2 }
    - { at: 15s, id: victim, operation: increment, key: k1, value: '1', coordinator: n2 }
    - { at: 15100ms, operation: put, key: k1, value: '10', coordinator: n3 }
    - { at: 15300ms, operation: increment, key: k1, value: '1', coordinator: n1 }
faults:
  - { at: 14999ms, link: { from: n2, to: n1, cut: true, for: 5ms } }
  - { at: 15200ms, clock: { nodes: n1, step: 2s } }
  - { at: 15290ms, link: { from: n1, to: n3, cut: true, for: 50ms } }
  - { at: 15290ms, disk: { nodes: n1, slowSync: 100ms } }
  - { at: 15320ms, crash: { nodes: n1, unsynced: lost, restartAfter: 100ms } }
  - { at: 15330ms, disk: { nodes: n1, slowSync: 0s } }
expect: [{ outcome: { operation: victim, is: ok } }]
