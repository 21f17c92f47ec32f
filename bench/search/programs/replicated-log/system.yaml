apps:
  - { name: views, run: ./views.js, env: { BUG: none, REPLICAS: 'replica-1,replica-2,replica-3' } }
  - { name: replica, run: ./replica.js, copies: 3, env: { BUG: none, SELF: $NAME } }
  - { run: ./client.mjs, client: true }
