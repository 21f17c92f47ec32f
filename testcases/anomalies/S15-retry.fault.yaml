# yaml-language-server: $schema=../../scenario.schema.json
# A client times out and retries through another coordinator. The retry gets a new timestamp, and
# can overwrite writes made between the two attempts.
name: a retried write is applied twice
duration: 30s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2, dedupe: false } }
network: { latency: { distribution: uniform, min: 1ms, max: 5ms } }
faults:
  - { at: 8s, link: { from: [n2, n3], to: n1, latency: 300ms, for: 15s } }
workload:
  clients: 1
  keys: 1
  mix: { put: 100% }
  thinkTime: 500ms
  timeout: 200ms
  backoff: 20ms
  stamp: coordinator
  from: 6s
  to: 20s
expect:
  - oneVersionPerRequest
