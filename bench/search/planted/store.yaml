# A short run of the store with production-like settings. The search generates the faults.
name: the store under generated faults
duration: 4s
realistic: false
cluster:
  nodes: 5
  membership: { protocol: lifeguard }
  storage: { kind: log, fsync: always }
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
    n: 3
    r: 2
    w: 2
    quorum: strict
    timeout: 100ms
    offerRetry: 50ms
    clock: hybrid
    maxClockOffset: 1s
    readRepair: blocking
    readFrom: quorum
    hints: { window: 10s }
    antiEntropy: { kind: merkle, every: 200ms }
    tombstoneGrace: 500ms
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 3
  ratePerClient: 20/s
  keys: 8
  mix: { read: 50%, update: 20%, put: 15%, delete: 15% }
  timeout: 200ms
  retries: 3
  stamp: client
