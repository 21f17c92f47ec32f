protocol: ./yjs.mjs
duration: 10s
cluster: { nodes: 3 }
