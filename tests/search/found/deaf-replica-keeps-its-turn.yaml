# With --seed 3393, n7 hears nobody but keeps resending prepares. Healthy coordinators waited for their rounds.
duration: 16s
realistic: false
cluster:
  nodes: 7
  preset: production
  replication:
    hints: { window: 4906ms }
    antiEntropy: { every: 2398ms }
    n: 4
    r: 3
    w: 3
    offerRetry: 415ms
    tombstoneGrace: 90s
  ring: { tokens: 7 }
network: { latency: 3ms }
disk: { fsync: 6ms, copyOnWrite: true }
workload:
  clients: 11
  libraryClients: 4
  grpcClients: 0
  keys: { count: 100 }
  mix:
    read: 10%
    update: 10%
    delete: 10%
    put: 30%
    setIfAbsent: 10%
    change: 10%
    lock: 10%
    transaction: 10%
  timeout: 10s
  retries: 0
  from: 1s
  to: 6s
  ratePerClient: 1/1000 ticks
faults:
  - id: generated steady writes 1 client 3
    at: 2002ms
    burst:
      clients: [c7]
      keys:
        - steady3-1
        - steady3-2
        - steady3-3
        - steady3-4
        - steady3-5
        - steady3-6
        - steady3-7
        - steady3-8
        - steady3-9
        - steady3-10
        - steady3-11
        - steady3-12
        - steady3-13
        - steady3-14
        - steady3-15
        - steady3-16
        - steady3-17
        - steady3-18
        - steady3-19
        - steady3-20
      operations: [put, increment]
      count: 119
      over: 14875ms
  - id: generated steady writes 1 client 7
    at: 2006ms
    burst:
      clients: [c11]
      keys:
        - steady7-1
        - steady7-2
        - steady7-3
        - steady7-4
        - steady7-5
        - steady7-6
        - steady7-7
        - steady7-8
        - steady7-9
        - steady7-10
        - steady7-11
        - steady7-12
        - steady7-13
        - steady7-14
        - steady7-15
        - steady7-16
        - steady7-17
        - steady7-18
        - steady7-19
        - steady7-20
      operations: [increment]
      count: 119
      over: 14875ms
  - id: generated gray loss 1
    at: 3139ms
    link: { loss: 100%, from: [n1, n2, n3, n4, n5, n6], to: n7, for: 13736ms }
expect: [healthyQuorumStaysFast]
