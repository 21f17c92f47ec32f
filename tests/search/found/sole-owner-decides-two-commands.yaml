# Run with --seed 1
name: a sole owner undoes a removal in the tick in which it is decided
duration: 64s
realistic: false
cluster:
  nodes: 2
  replication: { n: 1, clock: wall }
  ring: { pending: none, epochCheck: off }
faults:
  - { at: 5s, removeOwner: { node: n1, by: n2 } }
  - { at: 5s, addOwner: { node: n1, by: n2 } }
expect: [ringChangesFinish]
