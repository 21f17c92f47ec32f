# Replay with --seed 1. The read began while both peers were down, and was not sent again when n2 returned.
duration: 9s
realistic: false
cluster: { nodes: 3, preset: production }
workload:
  operations:
    - { at: 1500ms, operation: put, key: k, value: v }
    - { at: 3s, operation: read, key: k, coordinator: n1, id: read }
faults: [{ at: 2s, stop: n3 }, { at: 2s, stop: { nodes: n2, restartAfter: 2s } }]
expect: [{ outcome: { operation: read, is: ok } }]
