# yaml-language-server: $schema=../scenario.schema.json
# Six nodes with the defaults of `serve`, in three zones. To test the loss of each zone:
#   ./Application search testcases/zones.yaml
name: zones
duration: 10s
cluster:
  nodes: 6
  preset: production
  zones: { a: [n1, n2], b: [n3, n4], c: [n5, n6] }
network: { latency: 1ms, zoneLatency: 2ms..4ms }
workload:
  clients: 3
  libraryClients: 2
  from: 1s
  to: 9s
  thinkTime: 200ms
  keys: 12
  mix: { read: 40%, put: 35%, delete: 5%, increment: 10%, compareAndSet: 10% }
  timeout: 1s
# The search adds every other check that these settings guarantee.
expect: [linearizable, healthyQuorumServes]
