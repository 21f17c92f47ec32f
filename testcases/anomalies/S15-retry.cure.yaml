# yaml-language-server: $schema=../../scenario.schema.json
# Fixes S15-retry.fault.yaml.
# Replicas cache their responses, and respond to a retry without applying the write again.
name: a retried write is applied once
duration: 30s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2, dedupe: true } }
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
