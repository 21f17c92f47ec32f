# yaml-language-server: $schema=../scenario.schema.json
# One replica's disk becomes slow and then fills up. The other two replicas still form a quorum.
name: a disk is slow, then full
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 } }
disk: { latency: 2ms }
workload: { clients: 3, ratePerClient: 20/s, keys: 20, mix: { read: 60%, update: 40% }, to: 50s }
faults:
  - { at: 15s, disk: { nodes: n4, slow: 300ms } }
  - { at: 25s, disk: { nodes: n4, slow: 0s, full: true } }
  - { at: 35s, disk: { nodes: n4, full: false } }
expect:
  - viewsAgree
  - acknowledgedWritesSurvive
  - availability: { atLeast: 95% }
