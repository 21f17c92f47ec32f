# yaml-language-server: $schema=../scenario.schema.json
# Six production nodes in three regions. The round-trip times are examples: paste those of your provider.
name: regions
duration: 20s
cluster:
  nodes: 6
  zones: { us-east: [n1, n2], us-west: [n3, n4], eu-west: [n5, n6] }
  preset: production
network:
  latency: 1ms
  zoneLatency:
    roundTrip: |
      ms       us-east  us-west  eu-west
      us-east  -        62       69
      us-west  -        -        131
      eu-west  -        -        -
workload:
  clients: 3
  ratePerClient: 5/s
  mix: { read: 80%, put: 20% }
  keys: 500
