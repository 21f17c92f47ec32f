/**
 * The `production` preset: the settings that `serve` uses by default, as the `cluster` section of a scenario file.
 * Real nodes and simulated ones both read this definition. `atomic` and `tombstoneGrace` depend on
 * the other settings, so `withDerivedDefaults` adds them.
 */
export const PRODUCTION = {
  membership: { protocol: 'lifeguard' },
  storage: { kind: 'log', fsync: 'always' },
  ring: { hash: 'murmur3', pending: 'slot', streamFrom: 'replaced', epochCheck: 'on' },
  replication: {
    n: 3,
    r: 2,
    w: 2,
    timeout: '5s',
    offerRetry: '2s',
    quorum: 'strict',
    startsSmall: true,
    clock: 'hybrid',
    maxClockOffset: '10s',
    clockGuard: true,
    readRepair: 'blocking',
    readFrom: 'quorum',
    hints: { window: '180min' },
    antiEntropy: { every: '10s' },
  },
} as const;
