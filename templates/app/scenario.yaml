# yaml-language-server: $schema=./scenario.schema.json
name: a rate limiter
duration: 16s
cluster: { nodes: 3, preset: production }
apps:
  - { run: ./main.ts, at: 2s, restartAfter: 1s, env: { REDIS_URL: $REDIS_URL } }
  - { run: ./audit.ts, at: 15s, mustFinish: true, env: { REDIS_URL: $REDIS_URL } }
expect: [appsPass]
