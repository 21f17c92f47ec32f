# Run with --seed 45624
name: a put is not overwritten by an older put with a future stamp, whose key was purged
duration: 11s
realistic: false
cluster:
  nodes: 3
  preset: production
  replication: { hints: { window: 826ms }, offerRetry: 124ms, tombstoneGrace: 467ms }
  zones: { a: [n1, n2], b: [n3] }
  ring: { tokens: 3 }
network: { zoneLatency: 15ms, selfMessages: local, refuseConnections: true, maxMessageSize: 2853B }
disk: { fsync: 1ms, copyOnWrite: true }
workload:
  clients: 5
  libraryClients: 4
  grpcClients: 0
  failover: spread
  mix:
    read: 10%
    delete: 10%
    put: 30%
    setIfAbsent: 10%
    compareAndSet: 10%
    increment: 10%
    change: 10%
    lock: 10%
  retries: 0
  from: 1s
  thinkTime: 125ms
faults:
  - { id: generated early purge 1, at: 3s, clock: { nodes: [n1, n2, n3], step: 1713696ms } }
  - { at: 8400ms, clock: { nodes: [n1, n2, n3], step: -1713696ms } }
expect: [linearizable]
