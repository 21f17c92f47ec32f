# yaml-language-server: $schema=../../scenario.schema.json
# Same as ../scripted.yaml, but the crashed node is removed only after 40 s.
name: a crashed primary is removed too late
duration: 80s
cluster:
  { nodes: 5, membership: { protocol: heartbeat, remove: 40s }, replication: { n: 3, r: 2, w: 2 } }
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
expectFailure:
  - failedRemoved: { within: 25s }
