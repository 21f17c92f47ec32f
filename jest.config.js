// Tests and the commands that they start must not use the developer's own cache.
process.env['XDG_CACHE_HOME'] = require('node:path').join(__dirname, '.build');

const reporters = [
  process.env.RINGSIM_FAIL_ON_SKIP && './scripts/jest/fail-on-skip.js',
  process.env.RINGSIM_SUITE_TIMES && './scripts/jest/suite-times.js',
].filter(Boolean);

/** The packages that the tests load, and that have no CommonJS build. */
const ES_MODULES = [
  '@noble/hashes',
  'chalk',
  'connect-redis',
  'fast-check',
  'redis-semaphore',
  'string-width',
  'yargs',
];

/** @type {import('jest').Config} */
module.exports = {
  testEnvironment: '<rootDir>/scripts/jest/environment.js',
  // `umd` selects the only D3 builds that can be required. The other conditions are jest's defaults.
  testEnvironmentOptions: { customExportConditions: ['umd', 'node', 'node-addons'] },
  // By default, jest would leave one of two cores idle.
  maxWorkers: '100%',
  // A worker needs about 0.4 s of CPU time to release its 1 GB of memory. With the default of 0.5 s,
  // jest can report that as an open handle. A real one still outlasts this timeout.
  workerGracefulExitTimeout: 10_000,
  runtime: '<rootDir>/scripts/jest/runtime.js',
  testSequencer: '<rootDir>/scripts/jest/sequencer.js',
  roots: ['<rootDir>/tests'],
  // Only ends a test that hangs, so it is far above what a test needs on a busy machine.
  testTimeout: 300_000,
  testMatch: ['**/*.test.ts'],
  ...(reporters.length > 0 && { reporters: ['default', ...reporters] }),
  // `make lint` checks types. CommonJS output turns import() into require(), which jest can follow.
  transform: {
    '/node_modules/.+\\.m?js$': '<rootDir>/scripts/jest/transform.js',
    '^.+\\.ts$': [
      '<rootDir>/scripts/jest/transform.js',
      {
        diagnostics: false,
        tsconfig: {
          target: 'ES2025',
          module: 'CommonJS',
          moduleResolution: 'Bundler',
          isolatedModules: true,
          esModuleInterop: true,
        },
      },
    ],
  },
  transformIgnorePatterns: [
    `^(?!${RegExp.escape(__dirname)}/node_modules/(${ES_MODULES.join('|')})/(?!node_modules)).*/node_modules/`,
  ],
  moduleNameMapper: {
    // Dynamic imports use the `.js` extension, as Node's module resolution requires.
    '^(\\.\\.?/.*)\\.js$': '$1',
    // The examples import the package by its name.
    '^ringsim$': '<rootDir>/src/index.ts',
    // This package exports its code only for `import`.
    '^connect-redis$': '<rootDir>/node_modules/connect-redis/dist/connect-redis.js',
    '^fast-check$': '<rootDir>/scripts/jest/seeded-fast-check.js',
  },
};
