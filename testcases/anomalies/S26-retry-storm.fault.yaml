# yaml-language-server: $schema=../../scenario.schema.json
# Three nodes carry their load, until they are ten times slower for 4 s. Requests then time out in
# the queues, and each one is sent up to four times. The retries alone exceed the nodes' capacity,
# so the outage goes on after its trigger has ended.
name: retries prolong an overload
duration: 35s
cluster:
  nodes: 3
  membership: swim
  replication: { n: 3 }
  cpu: { perMessage: 10ms, queue: 10000 }
workload: { clients: 6, ratePerClient: 3/s, keys: 100, retries: 3 }
faults:
  - { at: 10s, slow: { nodes: [n1, n2, n3], by: 10, for: 4s } }
expect:
  - availability: { atLeast: 90%, from: 25s }
