# Run with --seed 3000018
name: repair spreads a write from the only replica that accepted it
duration: 10s
realistic: false
cluster:
  nodes: 5
  membership:
    probeInterval: 63ms
    probeTimeout: 32ms
    suspicionMaxTimeoutMult: 2
    awarenessMax: 1
    gossipInterval: 13ms
    pushPullInterval: 1875ms
    joinRetry: 63ms
    healInterval: 300ms
  preset: production
  knobs:
    { clientSpreadCalls: 1, compactionGarbageBytes: 1024, expiryExactKeys: 0, expirySweepKeys: 1 }
  ring: { tokens: 5 }
network:
  latency: { distribution: exponential, floor: 1ms, mean: 3ms }
  selfMessages: local
  refuseConnections: true
  maxMessageSize: 1822B
workload:
  clients: 4
  libraryClients: 2
  grpcClients: 1
  failover: spread
  keys: { count: 5 }
  mix:
    read: 16.5%
    delete: 2.5%
    put: 7.5%
    setIfAbsent: 1.5%
    compareAndSet: 3%
    increment: 3.5%
    expire: 3%
    persist: 1%
    change: 7%
    lock: 4.5%
    transaction: 50%
  retries: 2
  from: 1s
  thinkTime: 200ms
faults:
  - { at: 2151ms, crash: { nodes: c3, restartAfter: 205ms } }
  - { at: 2383ms, link: { latency: 1274ms, from: n4, for: 146ms } }
  - { at: 2383ms, link: { latency: 1274ms, to: n4, for: 146ms } }
  - { at: 2764ms, link: { latency: 368ms, from: n4, for: 204ms } }
  - { at: 2764ms, link: { latency: 368ms, to: n4, for: 204ms } }
  - { at: 3202ms, link: { latency: 812ms, from: n4, for: 1038ms } }
  - { at: 3202ms, link: { latency: 812ms, to: n4, for: 1038ms } }
  - { at: 4405ms, link: { latency: 4086ms, from: n4, for: 550ms } }
  - { at: 4405ms, link: { latency: 4086ms, to: n4, for: 550ms } }
  - { at: 4775ms, crash: { nodes: c3, restartAfter: 160ms } }
  - { at: 5105ms, link: { latency: 610ms, from: n4, for: 252ms } }
  - { at: 5105ms, link: { latency: 610ms, to: n4, for: 252ms } }
  - { at: 5612ms, link: { latency: 802ms, from: n4, for: 750ms } }
  - { at: 5612ms, link: { latency: 802ms, to: n4, for: 750ms } }
  - { at: 6310ms, crash: { nodes: c4, restartAfter: 3ms } }
  - { at: 6432ms, link: { latency: 1445ms, from: n4, for: 190ms } }
  - { at: 6432ms, link: { latency: 1445ms, to: n4, for: 190ms } }
  - { at: 6721ms, link: { latency: 1445ms, from: n4, for: 979ms } }
  - { at: 6721ms, link: { latency: 1445ms, to: n4, for: 979ms } }
  - at: 7856ms
    burst: { clients: [c2, c3, c4], keys: [hot8], operations: [put], count: 95, over: 94ms }
  - { at: 7892ms, link: { latency: 367ms, from: n4, for: 877ms } }
  - { at: 7892ms, link: { latency: 367ms, to: n4, for: 877ms } }
  - { at: 8917ms, link: { latency: 3351ms, from: n4, for: 222ms } }
  - { at: 9273ms, link: { latency: 146ms, to: n4 } }
expect: [healthyQuorumServes]
