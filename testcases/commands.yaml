# yaml-language-server: $schema=../scenario.schema.json
# Every kind of write command, on few keys with short TTLs. c3 to c5 behave like gRPC clients, and
# time out so early that many of their retries overlap with the first attempt.
name: commands, expiry and locks
duration: 6s
cluster: { nodes: 4, preset: production }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 5
  libraryClients: 1
  grpcClients: 3
  from: 1s
  thinkTime: 80ms
  keys: 2
  mix: { read: 20%, put: 5%, increment: 10%, expire: 15%, persist: 3%, change: 27%, lock: 20% }
  timeout: 40ms
  backoff: 10ms
expect: [linearizable, locksAreExclusive, tokensNeverFall]
