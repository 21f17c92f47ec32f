duration: 20s
realistic: false
cluster:
  nodes: 4
  membership: swim
  ring: { preset: dstore, tokens: 16 }
  replication: { rebalance: false, clock: wall }
workload:
  {
    clients: 2,
    ratePerClient: 5/s,
    keys: { count: 12, preload: true },
    from: 3s,
    mix: { read: 70%, put: 30% },
    stamp: coordinator,
  }
faults:
  - { id: decoy-restart, at: 7s, crash: { nodes: n4, restartAfter: 1s } }
  - { id: real-remove, at: 10s, removeOwner: { node: n4, by: n1 } }
  - { id: decoy-delay, at: 9500ms, link: { from: n4, latency: 40ms, for: 4s } }
expect: [acknowledgedWritesSurvive]
