# Run with --seed 1
name: after a restart, the first round of every key waits for the evidence of a deaf replica
duration: 18s
realistic: false
cluster: { nodes: 3, preset: production }
network: { latency: 1ms }
workload:
  clients: 3
  libraryClients: 0
  grpcClients: 0
  from: 1s
  thinkTime: 100ms
  keys: { count: 300 }
  mix: { put: 50%, setIfAbsent: 10%, increment: 40% }
faults:
  - { at: 6s, crash: { nodes: n1, restartAfter: 100ms } }
  - { at: 6500ms, link: { loss: 100%, messages: [keyPrepare], to: n3 } }
expect: [healthyQuorumStaysFast]
