# yaml-language-server: $schema=../../scenario.schema.json
# The power fails during a WAL append and leaves a partial entry padded with zeros. Recovery does
# not verify checksums, so a read returns a value that no client wrote.
name: recovery accepts a torn WAL entry
duration: 100s
cluster:
  nodes: 5
  replication: { n: 5, r: 5, w: 3 }
  storage: { kind: log, checksum: false }
network: { latency: { distribution: uniform, min: 1ms, max: 20ms } }
disk: { latency: 1ms, fsync: 100ms }
workload:
  operations:
    - { at: 10s, operation: create, key: before, value: a quiet day }
    - at: 15s
      operation: create
      key: k1
      value: &line on the night of the storm the lights went out twice, and whoever was writing lost the line that was under the pen
      coordinator: n2
    - { at: 23s, operation: create, key: k2, value: *line, coordinator: n2 }
    - { at: 31s, operation: create, key: k3, value: *line, coordinator: n2 }
    - { at: 39s, operation: create, key: k4, value: *line, coordinator: n2 }
    - { at: 47s, operation: create, key: k5, value: *line, coordinator: n2 }
    - { at: 55s, operation: create, key: k6, value: *line, coordinator: n2 }
    - { at: 63s, operation: create, key: k7, value: *line, coordinator: n2 }
    - { at: 71s, operation: create, key: k8, value: *line, coordinator: n2 }
    - { at: 85s, operation: read, key: k1, coordinator: n1 }
    - { at: 86s, operation: read, key: k2, coordinator: n1 }
    - { at: 87s, operation: read, key: k3, coordinator: n1 }
    - { at: 88s, operation: read, key: k4, coordinator: n1 }
    - { at: 89s, operation: read, key: k5, coordinator: n1 }
    - { at: 90s, operation: read, key: k6, coordinator: n1 }
    - { at: 91s, operation: read, key: k7, coordinator: n1 }
    - { at: 92s, operation: read, key: k8, coordinator: n1 }
faults:
  - when: { event: invoked, node: n2 }
    after: 30ms..80ms
    times: 8
    crash: { nodes: [n1, n2, n3, n4, n5], restartAfter: 1s, unsynced: torn }
expect:
  - readsWereWritten
