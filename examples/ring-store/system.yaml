apps:
  - name: store
    run: ./server.js
    copies: 3
    args: [store-$INDEX:80, store-1:80, store-2:80, store-3:80]
  - { run: ./client.mjs, client: true }
