# n2's round gets one promise, and then the put of 100 completes. n3, whose clock is behind, stores
# the later put of 200 alone, and promises too. A round that built on 200 let it count as overwritten.
# It failed with --seed 1.
name: a round builds on a put that began after a newer one had completed
duration: 8s
realistic: false
cluster: { nodes: 3, preset: production }
network: { latency: 1ms }
workload:
  operations:
    - { id: round, at: 5s, operation: increment, key: k, value: '1', coordinator: n2 }
    - { id: first, at: 5020ms, operation: put, key: k, value: '100', coordinator: n1 }
    - { id: second, at: 5040ms, operation: put, key: k, value: '200', coordinator: n3 }
    - { id: check, at: 7s, operation: read, key: k, coordinator: n2 }
faults:
  - { at: 2s, clock: { nodes: [n2, n1], step: 300ms } }
  - { at: 4990ms, link: { to: n1, messages: [keyPrepare], loss: 100%, for: 1s } }
  - { at: 4991ms, link: { to: n3, messages: [keyPrepare], hold: true, for: 70ms } }
  - { at: 4992ms, link: { from: n1, to: n3, messages: [replicaRequest], loss: 100%, for: 1s } }
  - {
      at: 4993ms,
      link: { from: n3, to: [n2, n1], messages: [replicaRequest], hold: true, for: 200ms },
    }
expect: [linearizable]
