duration: 20s
realistic: false
cluster:
  nodes: 6
  membership: lifeguard
  zones: { a: [n1, n2, n3], b: [n4, n5, n6] }
  replication: { n: 3, r: 2, w: 2, clock: wall }
  ring: { hash: murmur3, tokens: 8, pending: none, epochCheck: off }
workload:
  {
    clients: 2,
    ratePerClient: 6/s,
    keys: { count: 20, preload: true },
    retries: 1,
    from: 3s,
    to: 17s,
    stamp: coordinator,
  }
faults:
  - { id: decoy-slow-disk, at: 6s, disk: { nodes: n2, slow: 60ms } }
  - { id: real-zone, at: 7s, crash: { zone: b, restartAfter: 7s } }
  - { id: decoy-loss, at: 8s, link: { from: n1, to: n4, loss: 30%, for: 4s } }
  - { id: decoy-clock, at: 7s, clock: { nodes: n1, step: 200ms } }
expect:
  - availability: { atLeast: 92% }
