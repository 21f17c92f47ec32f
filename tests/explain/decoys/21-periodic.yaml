duration: 22s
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
    keys: { count: 10, preload: true },
    retries: 0,
    from: 3s,
    to: 20s,
  }
faults:
  - {
      id: real-repeating,
      every: 4s,
      from: 5s,
      to: 18s,
      partition: { groups: [[n1], [n2], [n3]], for: 2s },
    }
  - { id: decoy-repeating, every: 3s, from: 5s, to: 18s, pause: { nodes: n1, for: 150ms } }
  - { id: decoy-drift, at: 5s, clock: { nodes: n1, drift: 5000ppm } }
expect:
  - availability: { atLeast: 92% }
