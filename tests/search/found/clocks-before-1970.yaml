# With --seed 1, every kind of client sets TTLs while all wall clocks are negative.
name: expiry times with clocks before 1970
duration: 4s
realistic: false
cluster: { nodes: 3, preset: production }
workload:
  clients: 3
  libraryClients: 1
  grpcClients: 1
  from: 2s
  thinkTime: 30ms
  keys: 4
  ttl: 500ms
  mix: { read: 10%, put: 25%, expire: 15%, change: 20%, lock: 10%, script: 10%, transaction: 10% }
faults:
  - { at: 2s, clock: { nodes: [n1, n2, n3], step: -4s } }
expect: [linearizable]
