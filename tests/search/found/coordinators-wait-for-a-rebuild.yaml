# Run with --seed 4000547
name: competing coordinators each wait for a replica that is rebuilding
duration: 13s
realistic: false
cluster:
  nodes: 6
  preset: production
  zones: { a: [n1, n2], b: [n3, n4], c: [n5, n6] }
  ring: { tokens: 70 }
network: { zoneLatency: 4ms }
workload:
  clients: 3
  libraryClients: 2
  keys: 12
  mix: { read: 40%, delete: 5%, put: 35%, compareAndSet: 10%, increment: 10% }
  from: 1s
  thinkTime: 200ms
faults:
  - { at: 5s, removeOwner: { node: n1, by: n3 } }
  - { at: 7s, crash: { nodes: [n5, n6], restartAfter: 300ms, wipe: true } }
  - { at: 7500ms, addOwner: { node: n1, by: n3 } }
expect: [healthyQuorumServes]
