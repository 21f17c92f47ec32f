duration: 70s
realistic: false
cluster:
  {
    nodes: 3,
    membership: heartbeat,
    replication: { n: 3, r: 2, w: 2, clock: wall },
    ring: { pending: none, epochCheck: off },
  }
workload:
  {
    clients: 2,
    ratePerClient: 5/s,
    keys: { count: 6, preload: true },
    mix: { put: 100% },
    from: 3s,
    to: 12s,
    stamp: coordinator,
  }
faults:
  - { id: decoy-early-cut, at: 4s, link: { from: n1, to: n3, cut: true, for: 1s } }
  - { id: decoy-hold, at: 10s, link: { from: n1, to: n2, hold: true, for: 300ms } }
  - { id: real-loss, at: 11s, link: { to: n3, messages: [replicaRequest], loss: 70%, for: 2s } }
  - { id: decoy-pause, at: 13s, pause: { nodes: n3, for: 2s } }
expect: [replicasAgree]
