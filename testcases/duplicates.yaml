# yaml-language-server: $schema=../scenario.schema.json
# The network duplicates and reorders messages. Handlers are idempotent, so no write is applied
# twice.
name: messages are duplicated and reordered
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 } }
network:
  latency: { distribution: tail, min: 1ms, max: 5ms, slowShare: 10%, slow: 200ms }
  duplicate: 20%
  reorder: 20%
workload:
  {
    clients: 3,
    ratePerClient: 20/s,
    keys: 20,
    mix: { read: 50%, update: 40%, delete: 10% },
    to: 50s,
  }
expect:
  - viewsAgree
  - noFalseRemovals
  - acknowledgedWritesSurvive
  - deletesStayDeleted
