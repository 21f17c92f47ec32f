# yaml-language-server: $schema=../scenario.schema.json
# Each link holds at most five messages in flight and drops any further ones.
name: links have limited capacity
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 } }
network: { latency: 30ms, linkCapacity: 5 }
workload: { clients: 5, ratePerClient: 20/s, keys: 20, mix: { read: 60%, update: 40% }, to: 50s }
expect:
  - viewsAgree
  - noFalseRemovals
  - acknowledgedWritesSurvive
