duration: 35s
cluster: { nodes: 5, membership: swim }
faults:
  - { id: decoy-clock, at: 9s, clock: { nodes: n3, step: 30s } }
  - { id: decoy-delay, at: 8s, link: { from: n3, latency: 80ms, for: 15s } }
  - { id: real-pause, at: 10s, pause: { nodes: n3, for: 10s } }
expect: [noFalseRemovals]
