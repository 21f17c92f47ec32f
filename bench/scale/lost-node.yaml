duration: 14s
cluster:
  nodes: 12
  membership: swim
  replication: { n: 3, r: 2, w: 2 }
  ring: { hash: murmur3 }
workload:
  clients: 8
  ratePerClient: 100/s
  keys: { count: 100000, preload: true }
faults:
  - { at: 6s, crash: n3 }
  - { at: 9s, crash: { nodes: n7, restartAfter: 2s } }
