duration: 46s
realistic: false
cluster:
  {
    nodes: 3,
    membership: swim,
    replication: { n: 3, clock: wall },
    cpu: { perMessage: 20ms },
    ring: { pending: none, epochCheck: off },
  }
network: { selfMessages: local }
workload:
  {
    clients: 3,
    ratePerClient: 3/s,
    keys: { count: 30, preload: true },
    retries: 4,
    from: 1s,
    stamp: coordinator,
  }
faults:
  - { id: decoy-loss, at: 8s, link: { from: n1, to: n2, loss: 10%, for: 5s } }
  - { id: real-slow, at: 9s, slow: { nodes: [n1, n2, n3], by: 12, for: 5s } }
  - { id: decoy-slow-disk, at: 10s, disk: { nodes: n3, slow: 20ms } }
expect:
  - recovers: { within: 8s }
