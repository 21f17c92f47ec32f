# The primary loses contact with the view service only, and keeps serving a client after it is replaced.
apps:
  - {
      name: views,
      run: ./views.js,
      env: { BUG: no-fencing, REPLICAS: 'replica-1,replica-2,replica-3' },
    }
  - { name: replica, run: ./replica.js, copies: 3, env: { BUG: no-fencing, SELF: $NAME } }
  - { run: ./client.mjs, client: true }
faults:
  - { at: 3s, partition: { groups: [[replica-1], [views]], for: 10s } }
