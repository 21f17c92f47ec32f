# yaml-language-server: $schema=../scenario.schema.json
# Shows scripted operations and an event-triggered fault. A key is written, its primary crashes, and
# the key is read again. The first removal triggers a second crash 5 s later.
name: a key outlives its primary
duration: 80s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 } }
workload:
  operations:
    - { id: written, at: 10s, operation: create, key: 007, value: bond }
    - { id: read, at: 45s, operation: read, key: 007, value: bond }
faults:
  - { at: 11s, crash: { replica: primary, of: 007 } }
  - { when: removed, after: 5s, crash: { noReplicaOf: 007 } }
expect:
  - outcome: { operation: written, is: ok }
  - outcome: { operation: read, is: ok, value: bond }
  - failedRemoved: { within: 25s }
