# yaml-language-server: $schema=../scenario.schema.json
# Four slow nodes with the defaults of `serve`, at about half of their capacity. To test that they
# recover from slowdowns and surges:
#   ./Application search testcases/production-overload.yaml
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
  mix: { read: 45%, put: 25%, delete: 5%, setIfAbsent: 5%, increment: 10%, compareAndSet: 10% }
  retries: 2
expect: [viewsAgree, linearizable]
