# Replay with --seed 1. While n1 is paused, n4 turns to other sources, one of which is dead.
duration: 90s
realistic: false
cluster: { nodes: 4, preset: production, later: [n4] }
faults:
  - { at: 4s, crash: n2 }
  - { at: 30s, link: { messages: [streamKeys], hold: true, for: 30s } }
  - { at: 30s, start: n4 }
  - { at: 40s, pause: { nodes: n1, for: 6s } }
expect: [{ ringChangesFinish: { within: 20s } }]
