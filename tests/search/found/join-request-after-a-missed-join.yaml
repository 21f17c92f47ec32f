# Run with --seed 1
name: neither a node nor the owner that it asks has seen its join and the cancellation
duration: 5s
realistic: false
cluster:
  nodes: 4
  later: [n4]
  preset: production
faults:
  - { at: 1s, link: { to: n2, messages: [addOwner], hold: true, for: 2040ms } }
  - { at: 1s, link: { to: n2, messages: [ringPrepare, ringAccept], loss: 100%, for: 2030ms } }
  - { at: 1s, link: { to: n2, messages: [ringState], loss: 100%, for: 2020ms } }
  - { at: 1s, start: n4 }
  - { at: 3001ms, link: { to: n4, messages: [ringState], loss: 100%, for: 1s } }
  - { at: 3020ms, removeOwner: { node: n4, by: n1 } }
expect: [invariants]
