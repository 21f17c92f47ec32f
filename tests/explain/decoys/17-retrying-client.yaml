duration: 16s
realistic: false
cluster:
  {
    nodes: 3,
    membership: swim,
    replication: { n: 3, r: 2, w: 2, dedupe: false, clock: wall },
    ring: { pending: none, epochCheck: off },
  }
workload:
  {
    clients: 1,
    keys: 2,
    mix: { put: 100% },
    thinkTime: 300ms,
    timeout: 300ms,
    backoff: 20ms,
    from: 4s,
    to: 14s,
    stamp: coordinator,
  }
faults:
  - { id: decoy-duplicate, at: 6s, link: { messages: [replicaRequest], duplicate: 50%, for: 6s } }
  - { id: real-lost-answers, at: 8s, link: { from: n1, messages: [answer], loss: 100%, for: 2s } }
  - { id: decoy-pause, at: 8s, pause: { nodes: n3, for: 1s } }
expect: [oneVersionPerRequest]
