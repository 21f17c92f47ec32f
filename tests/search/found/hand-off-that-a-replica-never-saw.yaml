# Run with --seed 24063
name: a node hands off a key and becomes its replica again, unnoticed by another replica
duration: 25s
realistic: false
cluster:
  nodes: 5
  membership: { protocol: swim, probeInterval: 500ms, probeTimeout: 250ms }
  replication: { n: 4, clock: wall }
  ring: { policy: auto }
workload: { clients: 1, keys: { count: 12 }, thinkTime: 51200ms, stamp: coordinator }
faults: [{ at: 6s, leave: n2 }, { at: 8300ms, start: n2 }, { at: 8500ms, leave: [n5, n2, n3] }]
expect: [stabilizes]
