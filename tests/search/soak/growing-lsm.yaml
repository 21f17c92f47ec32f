# A cluster with lsm storage that grows from three nodes to five, for long searches.
name: three nodes grow to five on lsm
duration: 16s
realistic: false
cluster: { nodes: 5, later: [n4, n5], preset: production, storage: { kind: lsm } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
faults:
  - { at: 5s, start: n4 }
  - { at: 8s, start: n5 }
workload:
  clients: 4
  libraryClients: 2
  from: 1s
  thinkTime: 200ms
  keys: 5
  retries: 0
  mix: { read: 45%, put: 25%, delete: 10%, increment: 20% }
expect: [linearizable]
