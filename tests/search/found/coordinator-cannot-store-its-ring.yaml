# Run with --seed 4000597
name: a coordinator with a full disk cannot store the new ring
duration: 14s
realistic: false
cluster:
  nodes: 7
  preset: production
  later: [n7]
  zones: { a: [n1, n2], b: [n3, n4, n7], c: [n5, n6] }
network: { zoneLatency: 4ms }
workload:
  clients: 3
  libraryClients: 2
  failover: spread
  keys: { count: 15 }
  mix: { read: 40%, delete: 5%, put: 35%, compareAndSet: 10%, increment: 10% }
  from: 1s
  thinkTime: 200ms
faults:
  - { at: 4s, disk: { nodes: [n5, n6], full: true } }
  - { at: 6500ms, disk: { nodes: [n1, n2, n3, n4], slowSync: 705ms } }
  - { at: 7s, start: n7 }
  - { at: 7500ms, disk: { nodes: [n1, n2, n3, n4], slowSync: 0s } }
expect: [healthyQuorumServes]
