# yaml-language-server: $schema=../scenario.schema.json
# Coordinators crash with writes in flight, and clients retry on other nodes. Clients assign the
# timestamps, so every retry has the same version. With a new timestamp, a retry could overwrite a
# write that was acknowledged after the first attempt.
name: clients retry writes on another coordinator
duration: 45s
cluster:
  nodes: 5
  ring: { policy: operator, hash: murmur3, tokens: 16 }
  membership: { protocol: heartbeat, period: 100ms, fail: 500ms, remove: 2s }
  replication: { n: 3, r: 2, w: 2, quorum: strict, timeout: 300ms }
network: { latency: { distribution: uniform, min: 1ms, max: 20ms }, loss: 5% }
workload:
  clients: 5
  ratePerClient: 30/s
  keys: 5
  mix: { read: 40%, put: 40%, delete: 20% }
  retries: 5
  timeout: 400ms
  backoff: 50ms
  from: 2s
  to: 40s
faults:
  - { at: 1s, clock: { nodes: [n4, c4], step: 60ms } }
  - { every: 4s, from: 3s, to: 39s, crash: { random: 1, restartAfter: 1s } }
expect:
  - acknowledgedWritesSurvive
  - deletesStayDeleted
  - oneVersionPerRequest
