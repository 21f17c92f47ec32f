# yaml-language-server: $schema=../../scenario.schema.json
# Same as ../slow-disk.yaml, but with W = 3, so one full disk blocks writes to every key that it
# stores.
name: one full disk blocks writes
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 3 } }
disk: { latency: 2ms }
workload: { clients: 3, ratePerClient: 20/s, keys: 20, mix: { read: 60%, update: 40% }, to: 50s }
faults:
  - { at: 15s, disk: { nodes: n4, slow: 300ms } }
  - { at: 25s, disk: { nodes: n4, slow: 0s, full: true } }
  - { at: 35s, disk: { nodes: n4, full: false } }
expect:
  - viewsAgree
  - acknowledgedWritesSurvive
expectFailure:
  - availability: { atLeast: 95% }
