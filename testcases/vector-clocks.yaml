# yaml-language-server: $schema=../scenario.schema.json
# Five production nodes with vector clocks. Each put and delete carries the context of its client's
# last read, so concurrent writes become siblings. To test them under generated faults:
#   ./Application search testcases/vector-clocks.yaml
name: vector clocks
duration: 16s
cluster: { nodes: 5, preset: production, replication: { clock: vector } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 4
  libraryClients: 2
  grpcClients: 1
  from: 1s
  ratePerClient: 5/s
  keys: 8
  mix: { read: 50%, put: 35%, delete: 15% }
  timeout: 1s
  retries: 2
expect: [viewsAgree, noLostUpdates]
