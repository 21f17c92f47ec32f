duration: 30s
cluster: { nodes: 4, membership: { protocol: phi, distribution: normal } }
faults:
  - { id: decoy-pause, at: 9s, pause: { nodes: n4, for: 1500ms } }
  - { id: real-hold, at: 12s, link: { from: n2, to: n4, hold: true, for: 7s } }
  - { id: decoy-cut, at: 14s, link: { from: n4, to: n2, cut: true, for: 2s } }
expect:
  - falseSuspicions: { atMost: 0 }
