# Atomic operations with message loss, clock skew and short TTLs in every run, so that coordinators
# often compete. The search generates further faults.
name: competing coordinators
duration: 2s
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
faults:
  - { at: 0s, link: { loss: 8%, for: 2s } }
  - { at: 0s, clock: { nodes: [n1, n4], step: 60ms } }
workload:
  clients: 5
  ratePerClient: 15/s
  keys: 1
  ttl: 80ms
  mix: { read: 35%, put: 20%, delete: 5%, setIfAbsent: 5%, compareAndSet: 10%, increment: 25% }
  timeout: 300ms
expect: [linearizable]
