duration: 20s
realistic: false
cluster:
  {
    nodes: 3,
    membership: swim,
    replication: { n: 3, r: 1, w: 3, clock: wall },
    ring: { pending: none, epochCheck: off },
  }
workload:
  {
    clients: 2,
    ratePerClient: 6/s,
    keys: { count: 10, preload: true },
    retries: 0,
    from: 3s,
    to: 17s,
  }
faults:
  - { id: real-full, at: 7s, disk: { nodes: n3, full: true } }
  - { id: real-slow-disk, at: 8s, disk: { nodes: n2, slow: 900ms } }
  - { id: decoy-delay, at: 7s, link: { from: n1, to: n3, latency: 100ms, for: 9s } }
expect:
  - availability: { atLeast: 85% }
