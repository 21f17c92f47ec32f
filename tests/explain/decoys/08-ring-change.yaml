duration: 40s
realistic: false
cluster:
  nodes: 6
  membership: swim
  replication: { n: 3, r: 2, w: 2, clock: wall }
  ring: { hash: murmur3, tokens: 8, pending: slot, streamFrom: replaced, epochCheck: on }
workload:
  {
    clients: 1,
    ratePerClient: 3/s,
    keys: { count: 20, preload: true },
    to: 20s,
    stamp: coordinator,
  }
faults:
  - { id: decoy-remove, at: 4s, removeOwner: { node: n6, by: n1 } }
  - { id: real-cut, at: 8s, link: { to: n2, messages: [streamKeys], cut: true } }
  - { id: decoy-cut, at: 8s, link: { from: n3, to: n4, messages: [ping], cut: true } }
  - { id: real-remove, at: 10s, removeOwner: { node: n5, by: n1 } }
  - { id: decoy-pause, at: 10100ms, pause: { nodes: n5, for: 1s } }
expect:
  - ringChangesFinish: { within: 15s }
