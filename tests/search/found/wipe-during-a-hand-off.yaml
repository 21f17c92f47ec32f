# Run with --seed 64125
name: the only replica loses its disk while the former one is removing its copy
duration: 14s
realistic: false
cluster:
  nodes: 4
  membership: { period: 91ms, fail: 455ms, remove: 1819ms, joinRetry: 455ms }
  replication: { n: 1, clock: wall }
  storage: { kind: log }
  later: [n4]
  ring: { policy: auto }
disk: { fsync: 3ms }
workload: { clients: 2, keys: { count: 67 }, ratePerClient: 1/1000 ticks, stamp: coordinator }
faults:
  - { at: 7s, crash: { nodes: n3, restartAfter: 30ms, wipe: true } }
  - { at: 7400ms, link: { loss: 30%, for: 400ms } }
  - { at: 7700ms, crash: { nodes: [n1, n2, n3], restartAfter: 1ms, unsynced: lost } }
  - { at: 7940ms, crash: { nodes: [n1, n2, n3], restartAfter: 1ms, unsynced: torn } }
  - { at: 7964ms, crash: { nodes: n3, restartAfter: 20ms, wipe: true } }
expect: [stabilizes]
