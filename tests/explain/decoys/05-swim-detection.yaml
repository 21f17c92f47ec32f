duration: 50s
cluster: { nodes: 6, membership: swim }
faults:
  - { id: decoy-crash, at: 6s, crash: n6 }
  - { id: decoy-loss, at: 18s, link: { from: n1, to: n3, loss: 20%, for: 15s } }
  - { id: real-crash, at: 20s, crash: n5 }
  - { id: real-pause, at: 24s, pause: { nodes: n2, for: 12s } }
  - { id: decoy-clock, at: 22s, clock: { nodes: n2, step: -20s } }
expect:
  - detectionTime: { all: 12s }
