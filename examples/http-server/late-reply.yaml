# The reply to a deposit is late, so the sender takes back a coin that its peer has counted.
name: late reply
protocol: ./adapter.js
duration: 4s
cluster: { nodes: 2 }
faults: [{ at: 1500ms, link: { for: 2s, messages: [200 POST /deposit], hold: true } }]
expectFailure: [invariants]
