protocol: ./election.js
duration: 10s
cluster: { nodes: 3, membership: { assigns: true } }
