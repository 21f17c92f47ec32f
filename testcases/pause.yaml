# yaml-language-server: $schema=../scenario.schema.json
# A node pauses for less than the removal timeout, as in a long garbage collection. It is suspected
# but not removed, and resumes with stale state.
name: a node pauses
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 } }
workload: { clients: 3, ratePerClient: 20/s, keys: 20, mix: { read: 60%, update: 40% }, to: 50s }
faults:
  - { at: 15s, pause: { coordinatorOf: k1, for: 10s } }
expect:
  - viewsAgree
  - noFalseRemovals
  - acknowledgedWritesSurvive
