# Run with --seed 3
name: after a restart, each coordinator waits once for a slow replica
duration: 23s
realistic: false
cluster: { nodes: 5, preset: production }
network: { latency: 1ms }
workload:
  {
    from: 1s,
    thinkTime: 100ms,
    clients: 4,
    keys: 400,
    mix: { read: 20%, put: 25%, delete: 25%, setIfAbsent: 10%, increment: 20% },
  }
faults:
  - { at: 13s, crash: { nodes: n5, restartAfter: 100ms } }
  - { at: 15s, link: { latency: 600ms, from: n2, to: [n1, n3, n4, n5] } }
expect: [healthyQuorumStaysFast]
