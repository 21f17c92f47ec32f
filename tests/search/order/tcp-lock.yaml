protocol: ./tcp-lock.js
duration: 3s
cluster: { nodes: 3 }
