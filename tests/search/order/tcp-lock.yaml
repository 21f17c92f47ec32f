protocol: ./tcp-lock.js
duration: 3s
realistic: false
cluster: { nodes: 3 }
