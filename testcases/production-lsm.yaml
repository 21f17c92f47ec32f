# yaml-language-server: $schema=../scenario.schema.json
# The production scenario with `lsm` storage. To test it under generated faults:
#   ./Application search testcases/production-lsm.yaml
name: production with lsm storage
duration: 16s
cluster:
  nodes: 5
  preset: production
  # Frequent checkpoints move the records of a short run into the table.
  storage: { kind: lsm, snapshotEvery: 40 }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 4
  libraryClients: 2
  from: 1s
  ratePerClient: 5/s
  keys: 16
  mix: { read: 50%, put: 35%, delete: 15% }
  timeout: 1s
  retries: 0
expect: [viewsAgree, linearizable]
