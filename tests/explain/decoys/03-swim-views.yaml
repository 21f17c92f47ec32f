duration: 90s
cluster: { nodes: 5, membership: { protocol: swim, heal: false, introducers: [n1] } }
faults:
  - { id: decoy-restart, at: 5s, crash: { nodes: n3, restartAfter: 1s } }
  - { id: real-crash, at: 15s, crash: n1 }
  - { id: real-restart, at: 18s, crash: { nodes: n3, restartAfter: 15s } }
  - { id: decoy-partition, at: 32s, partition: { groups: [[n2], [n3, n4]], for: 3s } }
  - { id: decoy-clock, at: 17s, clock: { nodes: n3, step: -10min } }
expect:
  - viewsAgree: { within: 30s }
