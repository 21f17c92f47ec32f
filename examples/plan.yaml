# yaml-language-server: $schema=../scenario.schema.json
# Thirty production nodes in three zones, and three spare ones. Append a step to ask a question.
name: plan
duration: 20s
cluster:
  nodes: 33
  later: [n11, n22, n33]
  zones: 3
  preset: production
  cpu: { perMessage: 50us }
network: { latency: 1ms, zoneLatency: 2ms }
workload:
  clients: 30
  ratePerClient: 5/s
  mix: { read: 80%, put: 20% }
  keys: 5000
  valueSize: 10kB
faults:
  - { at: 0s, link: { bandwidth: 10MB } }
