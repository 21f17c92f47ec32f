# yaml-language-server: $schema=../scenario.schema.json
# Lua scripts and transactions compete with plain commands for a few keys. To test them under
# generated faults:
#   ./Application search testcases/scripts.yaml
name: scripts
duration: 16s
cluster: { nodes: 4, preset: production }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 4
  # c1 and c2 run the client library, as the proxy does.
  libraryClients: 2
  from: 1s
  thinkTime: 150ms
  keys: 3
  mix: { read: 15%, put: 10%, delete: 3%, expire: 3%, change: 4%, script: 35%, transaction: 30% }
  timeout: 1s
  retries: 2
expect: [linearizable, healthyQuorumServes]
