# Run with --seed 830697
name: an owner that missed a write is removed and added again
duration: 9s
realistic: false
cluster:
  nodes: 4
  membership: { probeInterval: 63ms, probeTimeout: 32ms }
  preset: production
  replication: { timeout: 229ms }
workload: { operations: [{ at: 5300ms, operation: put, key: s80, value: s80, coordinator: n2 }] }
faults:
  - at: 5s
    link: { loss: 100%, from: n4, to: n1, messages: [greetingReply], for: 600ms }
  - { at: 5s, crash: { nodes: n1, restartAfter: 200ms, wipe: true } }
  - { at: 5400ms, removeOwner: { node: n1, by: n4 } }
  - { at: 5900ms, addOwner: { node: n1, by: n2 } }
expect: [invariants]
