import { join } from 'node:path';
import { IOREDIS, linkPackages } from '../../support/app-runs';
import { ROOT, tempDirectoryPerTest } from '../../support/cli-program';
import { sweep } from '../../support/trials';

const temp = tempDirectoryPerTest();
const bundle = (name: string) => JSON.stringify(join(ROOT, 'dist', name));

test('the CLI and the test runners give one fingerprint, with real and with fake timers', () => {
  const { here } = temp;
  linkPackages(here.path);
  here.write('package.json', '{}');
  here.write(
    'app.mjs',
    `${IOREDIS}import { connect } from 'ringsim/client';
    const client = await connect(process.env.ADDRESSES);
    for (;;) {
      await redis.set(crypto.randomUUID(), new Date().toISOString(), 'PX', 100);
      await client.increment('n');
      await sleep(Math.random() * 500);
    }`,
  );
  here.write(
    's.yaml',
    `duration: 4s
cluster: { nodes: 3, preset: production }
apps: [{ run: app.mjs, copies: 2, env: { REDIS_URL: $REDIS_URL, ADDRESSES: $ADDRESSES } }]
faults: [{ at: 2s, interrupt: { with: reset, before: reply, command: SET } }]`,
  );
  const { fingerprint } = here.run('run', 's.yaml', '--no-logs');
  const tests = (framework: string) => `
    test.each(['useRealTimers', 'useFakeTimers'])('%s', (timers) => {
      ${framework}[timers]();
      const run = ringsim.runScenario(ringsim.loadScenario('s.yaml'));
      expect(run).appsPass();
      expect(run.fingerprint).toBe('${fingerprint}');
    }, 60_000);`;
  here.write(
    'jest.test.js',
    `require(${bundle('jest.js')}); const ringsim = require(${bundle('index.js')});${tests('jest')}`,
  );
  here.write(
    'vitest.test.mjs',
    `import { createRequire } from 'node:module';
    import { expect, test, vi } from 'vitest';
    import ${bundle('vitest.mjs')};
    const ringsim = createRequire(import.meta.url)(${bundle('index.js')});${tests('vi')}`,
  );
  const commands = sweep(
    [`jest --config '{"transform":{}}' jest.test`],
    ['vitest run vitest.test'],
  );
  for (const command of commands) {
    const { stdout, stderr } = here.shell(`NO_COLOR=1 node_modules/.bin/${command}`);
    expect(stdout + stderr).toMatch(/Tests:? +2 passed/);
  }
});
