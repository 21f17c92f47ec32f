# yaml-language-server: $schema=../scenario.schema.json
# Three nodes at about half of their capacity are ten times slower for 4 s. Retries then keep them
# overloaded for the rest of the run. See docs/guides/overload.md.
name: overload
duration: 35s
cluster:
  nodes: 3
  membership: swim
  replication: { n: 3 }
  cpu: { perMessage: 10ms }
workload: { clients: 6, ratePerClient: 3/s, keys: 100, retries: 3 }
faults:
  - { at: 10s, slow: { nodes: [n1, n2, n3], by: 10, for: 4s } }
expect:
  - readsWereWritten
