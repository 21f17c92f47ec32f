# Replay with --seed 1. Only n2 has persisted n4, and it dies as n1 and n3 move.
duration: 40s
realistic: false
cluster: { nodes: 4, preset: production, later: [n4] }
faults:
  - { at: 2s, disk: { nodes: [n1, n3], full: true } }
  - { at: 3s, start: n4 }
  - { at: 6s, link: { from: n2, loss: 100%, for: 1s } }
  - { at: 6s, changeAddress: [n1, n3] }
  - { at: 6s, disk: { nodes: [n1, n3], full: false } }
  - { at: 6500ms, crash: n2 }
expect: [{ viewsAgree: { within: 30s } }]
