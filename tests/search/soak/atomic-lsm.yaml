# A shorter form of testcases/atomic.yaml with lsm storage, for long searches.
name: atomic operations with lsm storage
duration: 2s
realistic: false
cluster:
  nodes: 4
  membership: { protocol: lifeguard }
  # Frequent checkpoints move records and promises into the table.
  storage: { kind: lsm, fsync: always, snapshotEvery: 20 }
  ring:
    {
      policy: operator,
      hash: murmur3,
      tokens: 8,
      pending: slot,
      streamFrom: replaced,
      epochCheck: on,
    }
  replication:
    atomic: true
    quorum: strict
    timeout: 200ms
    offerRetry: 50ms
    clock: hybrid
    maxClockOffset: 1s
    readRepair: blocking
    readFrom: quorum
    hints: { window: 10s }
    antiEntropy: { kind: merkle, every: 200ms }
    tombstoneGrace: 3s
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 4
  ratePerClient: 15/s
  keys: 4
  mix: { read: 35%, put: 20%, delete: 5%, setIfAbsent: 5%, compareAndSet: 10%, increment: 25% }
  timeout: 300ms
expect: [linearizable]
