# yaml-language-server: $schema=../scenario.schema.json
# Clients share a few hot keys, and one message in ten is slow. See docs/guides/quorums.md.
name: quorums
duration: 5s
cluster:
  nodes: 6
  coordinator: client # each client contacts the replicas directly
  ring: { hash: murmur3, tokens: 16 }
  replication: { n: 3, r: 2, w: 2 }
network:
  latency: { distribution: tail, min: 1ms, max: 3ms, slowShare: 10%, slow: 50ms }
workload:
  clients: 6
  ratePerClient: 50/s
  keys: { count: 4, preload: true }
  mix: { read: 70%, put: 30% }
  from: 2s
  to: 4s
