# Run with --seed 2328
name: two nodes with different rings each drop a key that the other confirmed
duration: 64s
realistic: false
cluster:
  nodes: 2
  membership:
    protocol: lifeguard
    probeInterval: 38ms
    probeTimeout: 19ms
    suspicionMult: 4
    suspicionMaxTimeoutMult: 5
  replication: { n: 1, timeout: 69ms, offerRetry: 183ms, clock: wall }
  storage: { kind: lsm, fsync: batch }
  ring: { hash: murmur3, tokens: 1, pending: none, epochCheck: off }
network: { latency: { distribution: uniform, min: 1ms, max: 4ms }, maxMessageSize: 1967B }
disk: { fsync: 11ms }
workload: { clients: 1, keys: { count: 3 }, from: 1s, to: 14s, thinkTime: 128s, stamp: coordinator }
faults:
  - at: 7179ms
    link: { loss: 100%, from: n2, to: n1, messages: [ringAccept], for: 1269ms }
  - { at: 7433ms, removeOwner: { node: n2, by: n2 } }
  - { at: 7447ms, addOwner: { node: n2, replaces: n1, by: n2 } }
  - { at: 7475ms, addOwner: { node: n1, by: n2 } }
expect: [stabilizes]
