# Run with --seed 1
name: two replicas begin to close their promises in the same tick
duration: 60s
realistic: false
cluster: { nodes: 3, preset: production }
network: { selfMessages: local }
disk: { fsync: 24ms }
workload:
  operations:
    - { at: 3s, operation: increment, key: a, value: '1', coordinator: n1 }
    - { at: 3s, operation: increment, key: a, value: '1', coordinator: n2 }
    - { at: 3s, operation: increment, key: a, value: '1', coordinator: n3 }
faults:
  - { at: 2s, link: { loss: 100%, messages: [keyCommand, keyPrepare], for: 7s } }
  - { at: 8s, crash: { nodes: [n1, n2, n3], restartAfter: 2s } }
  - { at: 14s, crash: { nodes: n3, restartAfter: 2s } }
expect: [{ goesQuiet: { within: 30s } }]
