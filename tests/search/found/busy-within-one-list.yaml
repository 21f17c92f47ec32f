# Run with --seed 3000516
name: a node becomes busy while it requests the keys of one list
duration: 7s
realistic: false
cluster:
  nodes: 5
  membership:
    probeInterval: 63ms
    probeTimeout: 32ms
    gossipInterval: 13ms
    joinRetry: 63ms
    healInterval: 300ms
  preset: production
  replication: { offerRetry: 284ms }
  knobs: { repairFewRequests: 1 }
  ring: { tokens: 88 }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 3ms }
workload:
  operations:
    - { at: 3s, operation: put, key: e49, value: '4910', coordinator: n4 }
    - { at: 3s, operation: put, key: e49, value: '4940', coordinator: n4 }
    - { at: 3s, operation: put, key: e26, value: '2610', coordinator: n3 }
    - { at: 3200ms, operation: read, key: e26, coordinator: n1 }
faults:
  - at: 2s
    link: { loss: 100%, from: n1, to: n3, messages: [syncKeys, keyAccept], for: 2s }
  - at: 2s
    link: { loss: 100%, from: n3, to: n1, messages: [replicaRequest], for: 1400ms }
  - { at: 2s, link: { latency: 809ms, from: [n1, n4, n5], to: [n2, n3], for: 3s } }
  - { at: 5s, disk: { nodes: n3, slowSync: 482ms } }
expect: [invariants]
