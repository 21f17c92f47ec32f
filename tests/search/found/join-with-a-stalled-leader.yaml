# Replay with --seed 1. n1 is up, so it leads ring changes and is a source, but it can store nothing.
duration: 40s
realistic: false
cluster: { nodes: 4, preset: production, later: [n4] }
faults:
  - { at: 3s, disk: { nodes: n1, slowSync: 60min } }
  - { at: 4s, start: n4 }
expect: [{ ringChangesFinish: { healthyOnly: true, within: 20s } }]
