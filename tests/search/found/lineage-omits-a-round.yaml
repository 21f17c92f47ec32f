# Run with --seed 1
name: a round confirms a command from a round that its lineage has no room for
duration: 6s
realistic: false
cluster: { nodes: 3, preset: production, knobs: { consensusPendingOverheadBytes: 0 } }
workload:
  operations:
    - { at: 3s, operation: increment, key: k, value: '1', coordinator: n1 }
    - { at: 3500ms, operation: put, key: k, value: '5', coordinator: n2 }
faults:
  - { at: 2s, link: { for: 1500ms, from: n2, to: n3, messages: [keyAccept], loss: 100% } }
  - { at: 2s, link: { for: 1600ms, from: n1, messages: [keyPrepare], loss: 100% } }
  - { at: 3003ms, crash: n2 }
  - { at: 3100ms, start: n2 }
expect: [lemmasHold]
