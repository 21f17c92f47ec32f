# The primary crashes with an entry that only it has. A second crash makes it the backup.
apps:
  - {
      name: views,
      run: ./views.js,
      env: { BUG: keep-tail, REPLICAS: 'replica-1,replica-2,replica-3' },
    }
  - { name: replica, run: ./replica.js, copies: 3, env: { BUG: keep-tail, SELF: $NAME } }
  - { run: ./client.mjs, client: true }
faults:
  - {
      at: 2s,
      interrupt: { with: crash, call: fsync, before: return, apps: [replica-1], restartAfter: 6s },
    }
  - { at: 14s, crash: { nodes: replica-3, restartAfter: 5s } }
