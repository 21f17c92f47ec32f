# yaml-language-server: $schema=../scenario.schema.json
# A replica restarts with an empty disk and rebuilds its data from the other two replicas.
name: a replica loses its disk
duration: 90s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 } }
workload: { clients: 3, ratePerClient: 20/s, keys: 20, mix: { read: 50%, update: 50% }, to: 60s }
faults:
  - { at: 20s, crash: { replica: secondary, of: k1, restartAfter: 5s, wipe: true } }
expect:
  - viewsAgree
  - acknowledgedWritesSurvive
  - replicated: { copies: 3, within: 20s }
