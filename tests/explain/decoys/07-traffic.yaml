duration: 20s
realistic: false
cluster:
  {
    nodes: 4,
    membership: swim,
    replication: { n: 3, r: 2, w: 2, clock: wall },
    ring: { pending: none, epochCheck: off },
  }
workload: { clients: 2, ratePerClient: 4/s, keys: 10, from: 2s, stamp: coordinator }
faults:
  - { id: decoy-delay, at: 7s, link: { latency: 30ms, for: 6s } }
  - { id: real-surge, at: 8s, surge: { by: 8, for: 5s } }
  - { id: decoy-pause, at: 9s, pause: { nodes: n4, for: 300ms } }
expect:
  - messageLoad: { atMost: 24/s }
