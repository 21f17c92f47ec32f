# Run with --seed 1
name: the only replica serves a tombstone that it is purging, and whose round had timed out
duration: 8s
realistic: false
cluster:
  nodes: 1
  preset: production
  replication:
    {
      n: 1,
      r: 1,
      w: 1,
      atomic: true,
      tombstoneRetention: 1s,
      timeout: 200ms,
      tombstoneGrace: 1s,
      offerRetry: 50ms,
    }
disk: { fsync: 20ms }
workload:
  clients: 1
  libraryClients: 0
  grpcClients: 0
  ratePerClient: 1/s
  mix: { read: 100% }
  operations:
    - { at: 1500ms, operation: increment, key: k, value: '1' }
    - { at: 2s, operation: delete, key: k }
faults:
  - { at: 1900ms, disk: { nodes: n1, slowSync: 120ms } }
  - { when: { event: removing, node: n1 }, burst: { clients: [c1], keys: [k], operations: [read] } }
expect: [lemmasHold]
