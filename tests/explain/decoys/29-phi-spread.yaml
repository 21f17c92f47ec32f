duration: 50s
cluster: { nodes: 5, membership: { protocol: phi, distribution: normal, remove: 3s } }
faults:
  - { id: decoy-crash, at: 18s, crash: n5 }
  - { id: real-delay, at: 19s, link: { from: n4, to: n2, latency: 2500ms } }
  - { id: decoy-clock, at: 26s, clock: { nodes: n2, step: -5s } }
  - { id: real-crash, at: 25s, crash: n4 }
  - { id: decoy-loss, at: 25s, link: { from: n1, to: n2, loss: 30%, for: 10s } }
expect:
  - disseminationTime: { atMost: 2s }
