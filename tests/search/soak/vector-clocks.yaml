# A small, fast scenario for long searches of vector clocks.
name: vector clocks under generated faults
duration: 2s
realistic: false
cluster:
  nodes: 4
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
    clock: vector
    maxSiblings: 4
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
  keys: 4
  mix: { read: 50%, update: 5%, put: 30%, delete: 15% }
  timeout: 200ms
  retries: 3
  ttl: 1s
