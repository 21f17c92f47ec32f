/** The example programs, under plain Node.js and against real nodes. */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../../support/cli-program';
import { call } from '../../support/node-client';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';

const nodes = new RealNodes();
beforeAll(() => nodes.startSettled(3));
afterAll(() => nodes.end());

test.each([
  ['resend', 'orders', '10'],
  ['session', 'session', JSON.stringify([1, 2, 3, 4, 5, 6].map((i) => `pear${i}`))],
])('the fixed %s example runs unchanged', async (name, key, value) => {
  const env = { ...process.env, REDIS_URL: `redis://${LOOPBACK}:${nodes.ports[0]}` };
  const program = join(ROOT, 'examples/apps', name, 'fix.mjs');
  const { stderr } = await promisify(execFile)(process.execPath, [program, 'pear'], { env });
  expect([stderr, await call(nodes.ports[1]!, 'GET', key)]).toEqual(['', value]);
});
