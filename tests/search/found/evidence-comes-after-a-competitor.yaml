# With --seed 11, rounds wait for the evidence of a slow replica, and meanwhile lose to each other.
duration: 20s
realistic: false
cluster: { nodes: 5, preset: production }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 3ms }
workload:
  {
    clients: 4,
    libraryClients: 2,
    grpcClients: 1,
    failover: spread,
    retries: 2,
    from: 1s,
    to: 1s,
    thinkTime: 1s,
  }
faults:
  - at: 2s
    burst:
      { clients: [c1, c2, c3, c4], keys: [hot1-2, hot3-5], operations: [put], count: 80, over: 14s }
  - { at: 3400ms, link: { latency: 742ms, from: [n1, n5] } }
  - { at: 3800ms, removeOwner: { node: n1, by: n4 } }
  - { at: 4500ms, clock: { nodes: [n2, n3, n4], step: 195s } }
  - { at: 7300ms, link: { hold: true, to: n2, for: 4700ms } }
  - { at: 9s, clock: { nodes: [n2, n3, n4], step: -195s } }
expect: [healthyQuorumServes]
