# Run with --seed 1
name: every owner moves while a node whose join was canceled is starting
duration: 100s
realistic: false
cluster:
  nodes: 4
  later: [n4]
  preset: production
faults:
  - { at: 1s, link: { to: n4, messages: [streamKeys], hold: true, for: 6s } }
  - { at: 1s, start: n4 }
  - { at: 5s, removeOwner: { node: n4, by: n1 } }
  - { at: 9s, crash: { nodes: n4, restartAfter: 31s } }
  - { at: 40001ms, changeAddress: [n1, n2, n3] }
expect: [viewsAgree]
