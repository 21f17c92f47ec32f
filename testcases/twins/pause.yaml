# yaml-language-server: $schema=../../scenario.schema.json
# Same as ../pause.yaml, but the removal timeout is shorter than the pause, so a live node is
# removed.
name: a pause exceeds the removal timeout
duration: 60s
cluster:
  { nodes: 5, membership: { protocol: heartbeat, remove: 8s }, replication: { n: 3, r: 2, w: 2 } }
workload: { clients: 3, ratePerClient: 20/s, keys: 20, mix: { read: 60%, update: 40% }, to: 50s }
faults:
  - { at: 15s, pause: { coordinatorOf: k1, for: 10s } }
expect:
  - viewsAgree
expectFailure:
  - noFalseRemovals
