duration: 7s
realistic: false
cluster: { nodes: 3, preset: production }
workload:
  clients: 1
  libraryClients: 1
  cache: { policy: ttl, ttl: 2s }
  keys: { count: 1, preload: true }
  mix: { read: 100% }
  thinkTime: 200ms
  from: 2s
  operations:
    - { at: 4500ms, operation: put, key: k1, value: fresh, coordinator: n2 }
faults:
  - { id: decoy-cut, at: 4400ms, link: { from: n2, to: n3, cut: true, for: 800ms } }
  - { id: decoy-clock, at: 1500ms, clock: { nodes: n2, step: 100ms } }
expect: [linearizable]
