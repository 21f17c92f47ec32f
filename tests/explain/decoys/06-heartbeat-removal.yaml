duration: 55s
cluster: { nodes: 5, membership: { protocol: heartbeat, fail: 3s, remove: 8s, fanOut: all } }
faults:
  - { id: decoy-crash, at: 6s, crash: n5 }
  - { id: real-drift, at: 19s, clock: { nodes: n2, drift: -600000ppm } }
  - { id: decoy-step, at: 21s, clock: { nodes: n3, step: -15s } }
  - { id: real-crash, at: 20s, crash: n4 }
  - { id: decoy-delay, at: 19s, link: { to: n2, latency: 200ms, for: 20s } }
expect:
  - failedRemoved: { within: 13s }
