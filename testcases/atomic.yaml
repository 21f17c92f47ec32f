# yaml-language-server: $schema=../scenario.schema.json
# Plain and atomic operations on a few keys. `search` adds crashes, partitions, clock skew,
# disk loss and ring changes, and checks that the history of every key is linearizable.
name: atomic operations under generated faults
duration: 4s
cluster:
  nodes: 5
  membership: { protocol: lifeguard }
  storage: { kind: log, fsync: always }
  ring: { policy: operator, hash: murmur3, tokens: 8 }
  replication:
    atomic: true
    quorum: strict
    timeout: 200ms
    offerRetry: 50ms
    maxClockOffset: 1s
    readRepair: blocking
    readFrom: quorum
    hints: { window: 10s }
    antiEntropy: { kind: merkle, every: 200ms }
    tombstoneGrace: 3s
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 5
  ratePerClient: 15/s
  keys: 3
  mix: { read: 35%, put: 20%, delete: 5%, setIfAbsent: 5%, compareAndSet: 10%, increment: 25% }
  timeout: 300ms
expect: [linearizable]
