# Every replica is damaged at once, which generated faults never do. Writes are lost, so a search
# fails the durability checks that it adds; only `damageIsNotHidden` must hold.
name: damaged-replicas
duration: 32s
realistic: false
cluster: { nodes: 3, preset: production }
network: { latency: 2ms, maxMessageSize: 3983B }
workload:
  clients: 2
  from: 1s
  to: 26s
  thinkTime: 200ms
  keys: 10
  mix: { read: 60%, put: 35%, delete: 5% }
  timeout: 1s
faults:
  - { at: 5s, disk: { nodes: [n1, n2, n3], rot: log, bytes: [20, 60] } }
  - { at: 5s, crash: { nodes: [n1, n2, n3], restartAfter: 1s } }
expect: [damageIsNotHidden]
