duration: 5s
cluster: { nodes: 3, replication: { n: 3, r: 1, w: 1 } }
faults:
  - { at: 2s, link: { from: n1, to: [n2, n3], latency: 300ms, for: 2s } }
workload:
  operations:
    - { at: 1s, operation: create, key: cart, value: v0, coordinator: n1 }
    - { at: 3s, operation: update, key: cart, value: v1, coordinator: n1 }
    - { at: 3050ms..3550ms, operation: read, key: cart, coordinator: n3 }
expect: [acknowledgedWritesSurvive]
