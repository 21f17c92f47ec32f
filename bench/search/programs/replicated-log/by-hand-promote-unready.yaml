# The backup is replaced, and the primary crashes before it has copied the log to the new backup.
apps:
  - {
      name: views,
      run: ./views.js,
      env: { BUG: promote-unready, REPLICAS: 'replica-1,replica-2,replica-3' },
    }
  - { name: replica, run: ./replica.js, copies: 3, env: { BUG: promote-unready, SELF: $NAME } }
  - { run: ./client.mjs, client: true }
faults:
  - { at: 5s, crash: { nodes: replica-2, restartAfter: 3s } }
  - { at: 6500ms, crash: { nodes: replica-1, restartAfter: 8s } }
