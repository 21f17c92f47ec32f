# yaml-language-server: $schema=../scenario.schema.json
# Four slow nodes with the defaults of `serve`, at about half of their capacity. To test that they
# recover from slowdowns and surges:
#   ./Application search testcases/production-overload.yaml --faults
name: production-overload
duration: 20s
cluster: { nodes: 4, preset: production, cpu: { perMessage: 8ms } }
workload:
  clients: 6
  libraryClients: 2
  grpcClients: 1
  from: 3s
  to: 16s
  ratePerClient: 4/s
  keys: 100
  # A search may put all of these operations on one key. With increments or compare-and-set, the
  # linearizability checker could then run out of its budget.
  mix: { read: 50%, put: 30%, delete: 10%, setIfAbsent: 10% }
  retries: 2
expect: [viewsAgree, linearizable]
