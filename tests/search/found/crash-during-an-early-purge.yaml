# Run with --seed 723736
name: two replicas crash during a purge while the clocks are ahead
duration: 13s
realistic: false
cluster:
  nodes: 5
  membership:
    probeInterval: 63ms
    probeTimeout: 32ms
    reliablePing: 13ms
    gossipInterval: 13ms
    gossipToTheDead: 1875ms
    pushPullInterval: 1875ms
    joinRetry: 63ms
    healInterval: 300ms
    healLimit: 90min
  preset: production
  replication: { antiEntropy: { every: 5116ms }, tombstoneGrace: 90s }
network:
  latency: { distribution: exponential, floor: 1ms, mean: 3ms }
  selfMessages: local
  refuseConnections: true
disk: { copyOnWrite: true }
workload:
  clients: 4
  libraryClients: 2
  grpcClients: 1
  failover: spread
  keys: { count: 48 }
  mix:
    read: 33%
    delete: 5%
    put: 15%
    setIfAbsent: 3%
    compareAndSet: 6%
    increment: 7%
    expire: 6%
    persist: 2%
    change: 14%
    lock: 9%
  retries: 2
  from: 1s
  thinkTime: 200ms
faults:
  - id: generated distant node 1
    at: 2s
    link: { latency: 49ms, from: n5, to: [n1, n2, n3], for: 10s }
  - id: generated distant node 1 inbound
    at: 2s
    link: { latency: 49ms, from: [n1, n2, n3], to: n5, for: 10s }
  - id: generated contention 1
    at: 2s
    burst:
      clients: [c1, c2, c3, c4]
      keys: [hot4-4, hot1-2, hot2-4, hot3-5, hot5-6]
      operations: [put]
      count: 200
      over: 14s
  - id: generated early purge 1 hold
    at: 2500ms
    link: { hold: true, to: n1, messages: [replicaRequest, copy], for: 8s }
  - id: generated early purge 1 puts
    at: 2600ms
    burst:
      clients: [c1]
      keys: [purged 1 7, purged 2 3, purged 3 1, purged 5 13]
      operations: [put]
  - id: generated early purge 1 deletes
    at: 3500ms
    burst:
      clients: [c1]
      keys: [purged 1 7, purged 2 3, purged 3 1, purged 5 13]
      operations: [delete]
  - id: generated failing disk 1
    at: 3783ms
    disk: { nodes: n3, fails: [sync, write, read], restartAfter: 1153ms }
  - id: generated early purge 1
    at: 4500ms
    clock: { nodes: [n1, n2, n3, n5], step: 3112428ms }
  - id: generated failing disk 2
    at: 4695ms
    disk: { nodes: n2, fails: [write, read, sync], restartAfter: 506ms }
  - { id: generated failing disk 2 ends, at: 4699ms, disk: { nodes: n2, fails: [] } }
  - { id: generated lasting full disk 1, at: 4780ms, disk: { nodes: n4, full: true } }
  - id: generated slow disks on every node 1
    at: 5186ms
    disk: { nodes: [n1, n2, n3, n5], slowSync: 684ms }
  - id: generated failing disk 3
    at: 7362ms
    disk: { nodes: n1, fails: [write], restartAfter: 1288ms }
  - { id: generated failing disk 3 ends, at: 7650ms, disk: { nodes: n1, fails: [] } }
  - { id: generated failing disk 1 ends, at: 8041ms, disk: { nodes: n3, fails: [] } }
  - id: generated early purge 1 reads
    at: 11s
    burst:
      clients: [c1]
      keys: [purged 1 7, purged 2 3, purged 3 1, purged 5 13]
      operations: [read]
  - id: generated failing disk 5
    at: 11833ms
    disk: { nodes: n2, fails: [read, sync], restartAfter: 813ms }
  - { id: generated failing disk 5 ends, at: 11925ms, disk: { nodes: n2, fails: [] } }
  - id: generated slow disks on every node 1 ends
    at: 12s
    disk: { nodes: [n1, n2, n3, n5], slowSync: 0s }
  - id: generated blackout
    at: 12s
    crash: { nodes: [n1, n2, n5], restartAfter: 7ms, unsynced: torn }
expect: [quorumsKeepAcknowledged]
