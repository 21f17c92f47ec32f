# Run with --seed 500035
name: the network duplicates a command that TCP would deliver once
duration: 7s
realistic: false
cluster:
  { nodes: 3, preset: production, knobs: { retriesRepliesPerGeneration: 1 }, later: [n2, n3] }
network:
  latency: { distribution: exponential, floor: 1ms, mean: 5ms }
  loss: { probability: 2% }
  selfMessages: local
disk: { copyOnWrite: true }
workload:
  clients: 4
  libraryClients: 2
  keys: { count: 2 }
  mix:
    read: 40%
    delete: 10%
    put: 20%
    setIfAbsent: 5%
    compareAndSet: 5%
    increment: 20%
  from: 3s
  thinkTime: 120ms
faults:
  - { at: 4s, link: { hold: true, from: n1, messages: [answer], for: 400ms } }
  - { at: 5300ms, disk: { nodes: n1, full: true } }
  - { at: 5400ms, disk: { nodes: n1, full: false } }
  - { at: 5700ms, link: { duplicate: 30% } }
expect: [linearizable]
