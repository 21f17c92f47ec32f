duration: 20s
realistic: false
cluster: { nodes: 3, preset: production }
workload:
  operations:
    - { at: 3s, operation: put, key: stock, value: '5', coordinator: n1 }
    - {
        at: 5s,
        id: sell,
        operation: compareAndSet,
        key: stock,
        expected: '5',
        value: '4',
        coordinator: n1,
      }
faults:
  - { id: real-one-way, at: 4800ms, link: { from: [n2, n3], to: n1, cut: true, for: 12s } }
  - { id: real-full, at: 4900ms, disk: { nodes: [n2, n3], full: true } }
  - { id: decoy-slow-disk, at: 4500ms, disk: { nodes: n1, slowSync: 30ms } }
expect:
  - outcome: { operation: sell, is: ok }
