# Run with --seed 4079
name: an unacknowledged write that a pending replica missed is not owed to it
duration: 65s
realistic: false
cluster:
  nodes: 2
  membership: { fail: 455ms, remove: 1819ms, joinRetry: 455ms }
  replication: { n: 1, clock: wall }
  storage: { kind: log }
  ring: { pending: slot, epochCheck: on, streamFrom: any }
network: { latency: 10ms }
disk: { fsync: 2ms }
workload:
  clients: 2
  keys: { count: 2 }
  retries: 0
  from: 1s
  to: 14s
  ratePerClient: 1/668 ticks
faults:
  - { at: 4300ms, link: { loss: 100%, to: n1, messages: [replicaRequest], for: 1850ms } }
  - { at: 5s, removeOwner: { node: n1, by: n2 } }
  - { at: 6050ms, addOwner: { node: n1, by: n2 } }
expect: [stabilizes]
