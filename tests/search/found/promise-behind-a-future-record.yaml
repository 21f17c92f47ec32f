# Run with --seed 1
name: a replica with an open promise misses a round while the clocks are ahead
duration: 60s
realistic: false
cluster:
  nodes: 3
  preset: production
  replication: { hints: none, antiEntropy: none }
workload:
  operations:
    - { at: 3s, operation: increment, key: a, value: '1', coordinator: n1 }
    - { at: 6s, operation: increment, key: a, value: '1', coordinator: n1 }
faults:
  - { at: 2s, link: { to: n3, loss: 100%, messages: [keyAccept, copy], for: 5s } }
  - { at: 3500ms, link: { to: n3, loss: 100%, messages: [keyPrepare], for: 3500ms } }
  - { at: 3500ms, clock: { nodes: [n1, n2, n3], step: 900s } }
  - { at: 7s, clock: { nodes: [n1, n2, n3], step: -900s } }
expect: [{ goesQuiet: { within: 30s } }]
