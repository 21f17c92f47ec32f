# With --seed 1, only n2 and n3 keep a put, and a read returns it. n2 then loses its disk while n3 is down.
# It must not rebuild from n1 alone, although that is enough for every acknowledged write.
name: a rebuild with a read quorum below the write quorum
duration: 30s
realistic: false
cluster: { nodes: 3, preset: production, replication: { n: 3, r: 2, w: 3 } }
workload:
  operations:
    - { at: 3s, operation: put, key: k, value: new, coordinator: n1 }
    - { at: 3100ms, operation: read, key: k, coordinator: n2 }
    - { at: 24s, operation: read, key: k, coordinator: n2 }
faults:
  - { at: 2990ms, disk: { nodes: n1, slow: 100ms } }
  - { at: 3020ms, crash: { nodes: n1, restartAfter: 1s, unsynced: lost } }
  - { at: 3030ms, disk: { nodes: n1, slow: 0s } }
  - { at: 3200ms, crash: { nodes: n3 } }
  - { at: 3200ms, crash: { nodes: n2, restartAfter: 1s, wipe: true } }
expect: [linearizable]
