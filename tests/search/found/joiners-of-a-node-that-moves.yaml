# Replay with --seed 1. n2 and n3 know each other, but n1 moves before it has persisted either.
duration: 20s
realistic: false
cluster: { nodes: 3, preset: production, later: [n2, n3] }
faults:
  - { at: 2s, disk: { nodes: n1, full: true } }
  - { at: 3s, start: [n2, n3] }
  - { at: 6s, changeAddress: n1 }
  - { at: 6s, disk: { nodes: n1, full: false } }
expect: [{ viewsAgree: { within: 10s } }]
