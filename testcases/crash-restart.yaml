# yaml-language-server: $schema=../scenario.schema.json
# A node crashes and restarts with its data before the failure timeout expires. No acknowledged
# write is lost.
name: a node crashes and restarts with its data
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 } }
network: { latency: 1ms..5ms }
workload: { clients: 3, ratePerClient: 20/s, keys: 20, mix: { read: 50%, update: 50% }, to: 50s }
faults:
  - { at: 20s, crash: { replica: primary, of: k1, restartAfter: 3s } }
expect:
  - viewsAgree
  - acknowledgedWritesSurvive
  - availability: { atLeast: 90% }
