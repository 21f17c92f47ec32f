name: an increment that is sent once
duration: 8s
cluster: { nodes: 3, preset: production }
apps:
  - { run: ./fix.mjs, at: 2s, env: { REDIS_URL: $REDIS_URL } }
expect: [appsPass]
