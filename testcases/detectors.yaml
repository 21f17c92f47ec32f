# yaml-language-server: $schema=../scenario.schema.json
# A benchmark for failure detectors. Three of 32 nodes crash under 1% message loss. Later, n9
# receives every message 8 s late for one minute. To compare detectors:
#   ./Application compare testcases/detectors.yaml --vary cluster.membership=heartbeat,swim,lifeguard,phi
name: three nodes crash and one is slow
duration: 180s
cluster: { nodes: 32, membership: heartbeat }
network: { latency: 1ms..5ms, loss: 1% }
faults:
  - { id: first, at: 20s..21s, crash: n5 }
  - { id: second, at: 30s..31s, crash: n13 }
  - { id: third, at: 40s..41s, crash: n27 }
  - { id: slow, at: 80s, link: { to: n9, latency: 8s, for: 60s } }
expect:
  - failedRemoved
  - viewsAgree
