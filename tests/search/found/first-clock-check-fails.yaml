# With --seed 1, four nodes restart with clocks too far behind to answer probes, so their first check fails after 2 s.
duration: 12s
realistic: false
cluster: { nodes: 5, preset: production }
workload: { clients: 4, from: 1s, to: 11s, thinkTime: 100ms }
faults:
  - { at: 4s, clock: { nodes: [n1, n2, n4, n5], step: -1h } }
  - { at: 6s, crash: { nodes: [n1, n2, n4, n5], restartAfter: 2ms } }
expect: [healthyQuorumServes]
