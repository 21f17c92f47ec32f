# yaml-language-server: $schema=../../scenario.schema.json
# Same as ../duplicates.yaml, but with R = 1. A read can use a replica that a delayed write has not
# reached yet.
name: reads overtake delayed writes
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 1, w: 2 } }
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
expectFailure:
  - acknowledgedWritesSurvive
