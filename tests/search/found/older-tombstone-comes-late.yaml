# Run with --seed 83002
name: an older tombstone arrives after a newer one is purged, followed by a write between the two
duration: 3s
realistic: false
cluster:
  nodes: 5
  membership:
    protocol: lifeguard
    probeInterval: 63ms
    probeTimeout: 32ms
    awarenessMax: 1
    gossipInterval: 13ms
    pushPullInterval: 1875ms
    joinRetry: 63ms
  replication:
    timeout: 99ms
    offerRetry: 50ms
    antiEntropy: { every: 200ms }
    clock: hybrid
    tombstoneGrace: 385ms
  storage: { kind: log }
  ring: { hash: murmur3, tokens: 8, pending: slot, streamFrom: replaced, epochCheck: on }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 3
  keys: { count: 8 }
  mix: { read: 10%, update: 10%, delete: 40%, put: 40% }
  stamp: client
  timeout: 200ms
  ratePerClient: 1/50 ticks
faults:
  - { at: 1ms, disk: { nodes: n2, slow: 17ms } }
  - { at: 135ms, link: { hold: true, for: 788ms } }
  - { at: 161ms, pause: { nodes: n4, for: 1600ms } }
  - { at: 700ms, disk: { nodes: n2, slow: 0s } }
  - at: 900ms
    link: { hold: true, from: n1, messages: [replicaReply, forget], for: 800ms }
  - { at: 1200ms, link: { hold: true, for: 426ms } }
  - { at: 1687ms, link: { hold: true, for: 1050ms } }
  - at: 1700ms
    link: { hold: true, to: n2, messages: [copy, replicaReply, replicaRequest], for: 1200ms }
expect: [quorumsKeepAcknowledged]
