/** Shrinks the failure that `tests/search/app-examples.slow.ts` pins. */

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();

test('the example rate limiter fails by a crash between INCR and EXPIRE', async () => {
  symlinkSync(join(ROOT, 'examples'), a.here.at('examples'));
  const file = 'examples/apps/rate-limit/bug.yaml';
  const { stdout } = await runCli(a.here, 'search', file, '--faults', '--fail-fast');
  expect(stdout).toMatch(/^Cause, confirmed by reruns of this seed:\n {2}step "interrupt/m);
  expect(stdout).toMatch(/ bug\.mjs:\d +crashed before (the reply to INCR|.*EXPIRE)/);
});
