# Run with --seed 1
name: with a short grace, the first round of every new key waits for a deaf replica
duration: 18s
realistic: false
cluster: { nodes: 3, preset: production, replication: { tombstoneGrace: 200ms } }
network: { latency: 1ms }
workload:
  clients: 3
  libraryClients: 0
  grpcClients: 0
  from: 1s
  thinkTime: 100ms
  keys: { count: 30 }
  mix: { delete: 40%, increment: 60% }
faults:
  - { at: 6500ms, link: { loss: 100%, messages: [keyPrepare], to: n3 } }
expect: [healthyQuorumStaysFast]
