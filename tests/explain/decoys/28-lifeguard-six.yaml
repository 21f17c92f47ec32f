duration: 45s
cluster: { nodes: 6, membership: lifeguard }
faults:
  - { id: real-mute, at: 10s, link: { from: n4, cut: true, for: 25s } }
  - { id: real-hold, at: 11s, link: { from: n6, hold: true, for: 25s } }
  - { id: decoy-cut, at: 9s, partition: { groups: [[n1], [n2]], for: 25s } }
expect: [noFalseRemovals]
