# yaml-language-server: $schema=../scenario.schema.json
# Five nodes with exactly the defaults of `serve`. To test them under generated faults:
#   ./Application search testcases/production.yaml --faults
name: production
duration: 16s
cluster: { nodes: 5, preset: production }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 4
  # c1 and c2 run the client library, with its own timeouts and retries.
  libraryClients: 2
  from: 1s
  thinkTime: 200ms
  keys: 5
  mix: { read: 45%, put: 20%, delete: 10%, setIfAbsent: 5%, compareAndSet: 10%, increment: 10% }
  timeout: 1s
  # Like Redis clients, c3 and c4 leave retries and failover to the node.
  retries: 0
# The search adds every other check that these settings guarantee.
expect: [viewsAgree, linearizable]
