# Run with --seed 3218
name: recovery leaves a full write buffer that nothing writes
duration: 9s
realistic: false
cluster: { nodes: 3, preset: production, storage: { kind: lsm }, knobs: { tableBatchBytes: 512 } }
network: { refuseConnections: true }
workload:
  clients: 2
  keys: { count: 21 }
  mix:
    read: 80%
    compareAndSet: 10%
    lock: 10%
  from: 1s
  ratePerClient: 1/48 ticks
faults:
  - { at: 2s, stop: { nodes: n1, restartAfter: 800ms } }
  - { at: 3s, stop: { nodes: n2, restartAfter: 800ms } }
expect: [healthyQuorumServes]
