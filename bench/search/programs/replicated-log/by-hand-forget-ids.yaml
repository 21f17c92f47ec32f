# The primary crashes after it has sent an entry to the backup, so the client retries at the new primary.
apps:
  - {
      name: views,
      run: ./views.js,
      env: { BUG: forget-ids, REPLICAS: 'replica-1,replica-2,replica-3' },
    }
  - { name: replica, run: ./replica.js, copies: 3, env: { BUG: forget-ids, SELF: $NAME } }
  - { run: ./client.mjs, client: true }
faults:
  - {
      at: 3s,
      interrupt:
        {
          with: crash,
          call: send,
          before: return,
          key: POST /replicate,
          apps: [replica-1],
          restartAfter: 6s,
        },
    }
