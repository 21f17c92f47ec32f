duration: 30s
realistic: false
cluster:
  {
    nodes: 3,
    membership: lifeguard,
    replication: { n: 3, r: 2, w: 2, antiEntropy: { every: 1s }, clock: wall },
    ring: { pending: none, epochCheck: off },
  }
workload:
  {
    clients: 1,
    ratePerClient: 5/s,
    keys: 30,
    mix: { put: 100% },
    from: 3s,
    to: 12s,
    stamp: coordinator,
  }
faults:
  - { id: real-full, at: 7s, disk: { nodes: n2, full: true } }
  - { id: decoy-partition, at: 8s, partition: { groups: [[n1, n3], [n2]], for: 2s } }
  - { id: decoy-wipe, at: 4s, crash: { nodes: n3, restartAfter: 500ms, wipe: true } }
expect:
  - replicated: { within: 15s }
