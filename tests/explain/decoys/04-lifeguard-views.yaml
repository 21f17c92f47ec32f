duration: 150s
cluster: { nodes: 6, membership: { protocol: lifeguard, preset: memberlist } }
faults:
  - { id: decoy-short-split, at: 5s, partition: { groups: [[n1, n2, n3], [n4, n5, n6]], for: 1s } }
  - { id: real-split, at: 8s, partition: { groups: [[n1, n2, n3], [n4, n5, n6]], for: 90s } }
  - { id: decoy-restart, at: 60s, crash: { nodes: n2, restartAfter: 2s } }
  - { id: decoy-loss, at: 90s, link: { loss: 5%, for: 10s } }
expect:
  - viewsAgree: { within: 40s }
