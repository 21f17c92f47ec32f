# yaml-language-server: $schema=../scenario.schema.json
# Twelve nodes in three zones, one of which is down for the whole workload.
name: zone-outage
duration: 12s
cluster:
  nodes: 12
  zones: 3
  ring: { policy: operator, hash: murmur3 }
  replication: { n: 3, r: 2, w: 2, timeout: 100ms }
  coordinator: client
workload:
  clients: 12
  ratePerClient: 2/s
  keys: 1000
  mix: { read: 50%, put: 50% }
  from: 2s
  to: 10s
  timeout: 200ms
  retries: 0
faults: [{ at: 1s, crash: { zone: a } }]
