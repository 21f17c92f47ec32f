duration: 25s
cluster:
  {
    nodes: 4,
    start: converged,
    membership: { protocol: swim, indirectChecks: 0, suspicionMult: 30 },
  }
network: { loss: 8% }
faults:
  - { id: decoy-delay, at: 1s, link: { from: n2, to: n3, latency: 100ms, for: 20s } }
  - { id: decoy-clock, at: 2s, clock: { nodes: n4, step: 10s } }
expect:
  - falseSuspicions: { atMost: 3 }
