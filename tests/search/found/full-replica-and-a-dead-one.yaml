# Run with --seed 1
name: one replica is out of memory, and another is down
duration: 40s
realistic: false
cluster: { nodes: 5, preset: production, replication: { maxMemory: 6KiB } }
workload:
  {
    clients: 4,
    keys: 100,
    from: 1s,
    to: 30s,
    thinkTime: 300ms,
    timeout: 10s,
    retries: 0,
    mix: { increment: 100% },
  }
faults:
  - { at: 5s, crash: n5 }
expect: [healthyQuorumServes]
