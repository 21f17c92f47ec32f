# Run with --seed 1
name: a delayed request to join reaches an owner that has missed the join and its cancellation
duration: 12s
realistic: false
cluster:
  nodes: 4
  later: [n4]
  preset: production
faults:
  - { at: 1s, link: { to: n2, messages: [addOwner], hold: true, for: 8s } }
  - { at: 1s, link: { to: n2, messages: [ringPrepare, ringAccept], loss: 100%, for: 4s } }
  - { at: 1s, link: { to: n2, messages: [ringState], loss: 100%, for: 3500ms } }
  - { at: 1s, link: { to: n4, messages: [streamKeys], hold: true, for: 11s } }
  - { at: 1s, start: n4 }
  - { at: 4500ms, removeOwner: { node: n4, by: n1 } }
expect: [invariants]
