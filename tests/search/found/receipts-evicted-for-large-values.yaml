# Run with --seed 9
name: a replica evicts receipts while the disk of another is full
duration: 7s
realistic: false
cluster:
  nodes: 5
  membership:
    probeInterval: 25ms
    probeTimeout: 13ms
    suspicionMaxTimeoutMult: 5
    reliablePing: 5ms
    gossipInterval: 5ms
    gossipToTheDead: 732ms
    pushPullInterval: 732ms
    joinRetry: 25ms
    healInterval: 120ms
    healLimit: 2107318ms
  preset: production
  replication:
    hints: none
    antiEntropy: none
    readRepair: none
    tombstoneGrace: 90s
    tombstoneRetention: 4h
    maxMemory: 1048576B
  storage: { kind: lsm, snapshotEvery: 200 }
  later: [n4, n5]
  ring: { tokens: 8 }
network: { latency: { distribution: uniform, min: 1ms, max: 6ms }, maxMessageSize: 2346B }
disk: { copyOnWrite: true }
workload:
  clients: 6
  libraryClients: 1
  grpcClients: 5
  keys: { count: 23 }
  mix: { read: 60%, put: 30%, setIfAbsent: 10% }
  retries: 2
  from: 1s
  to: 6s
  ratePerClient: 1/16000 ticks
faults:
  - { at: 2s, start: n4 }
  - id: generated contention 1
    at: 2s
    burst:
      clients: [c1, c2, c3, c4, c5, c6]
      keys: [hot3-9, hot1-3, hot2-3]
      operations: [put]
      count: 200
      over: 6s
  - id: generated failing disk 1
    at: 2233ms
    disk: { nodes: n1, fails: [write, sync, read], restartAfter: 3925ms }
  - { id: generated failing disk 1 ends, at: 2236ms, disk: { nodes: n1, fails: [] } }
  - { id: generated lasting full disk 1, at: 3704ms, disk: { nodes: n3, full: true } }
  - id: 'generated nearly full disk 2 #3'
    at: 4079ms
    disk: { nodes: n2, slow: 124ms, full: true }
  - id: 'generated nearly full disk 2 #4'
    at: 4455ms
    disk: { nodes: n2, slow: 124ms, full: true }
  - id: 'generated nearly full disk 2 #5'
    at: 4831ms
    disk: { nodes: n2, slow: 124ms, full: true }
  - id: 'generated nearly full disk 2 frees space #5'
    at: 5060ms
    disk: { nodes: n2, full: false }
  - id: generated memory pressure 1
    at: 5096ms
    burst:
      clients: [c2, c1, c4]
      keys: [full1-7, full2-3, full3-8, full4-1]
      operations: [put, read, put, delete]
      valueSize: 262144B
      over: 904ms
  - id: generated power failure 1
    at: 5108ms
    crash: { nodes: n2, restartAfter: 4ms, unsynced: torn }
  - { id: generated slow disk 1, at: 5167ms, disk: { nodes: [n1, n2], slow: 105ms } }
  - { id: generated slow disk 1 ends, at: 5374ms, disk: { nodes: [n1, n2], slow: 0s } }
  - id: generated blackout
    at: 6s
    crash: { nodes: n2, restartAfter: 47ms, unsynced: torn }
expect: [healthyQuorumServes]
