# Playback is measured from 6 s to 11 s, while the nodes suspect and remove n7 and copy its keys.
name: thirty nodes
duration: 30s
cluster:
  nodes: 30
  membership: { fail: 3s, remove: 5s }
  ring: { policy: auto, hash: murmur3, tokens: 1 }
  replication: { n: 3, timeout: 2s }
network: { latency: 200ms }
workload: { clients: 2, ratePerClient: 5/s, keys: 50 }
faults:
  - { at: 4s, crash: n7 }
