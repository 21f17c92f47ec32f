# Run with --seed 19
name: an acceptor's first vote fails on a full disk
duration: 25s
realistic: false
cluster: { nodes: 3, later: [n3], replication: { clock: wall }, ring: { preset: dstore } }
faults:
  - { at: 10s, disk: { nodes: [n2, n1], full: true } }
  - { at: 10s, addOwner: { node: n3, by: n1 } }
  - { at: 15s, disk: { nodes: [n2, n1], full: false } }
expect: [{ ringChangesFinish: { within: 5s } }]
