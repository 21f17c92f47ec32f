protocol: ./yjs.mjs
duration: 10s
realistic: false
cluster: { nodes: 3 }
