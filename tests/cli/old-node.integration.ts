import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { modeledNode } from '../runtime/node-releases';

test('an older Node.js is refused, with the version to install', () => {
  const program = join(__dirname, '../../Application');
  const { status, stderr } = spawnSync(modeledNode(), [program, '--version'], { encoding: 'utf8' });
  expect(stderr).toMatch(/^ringsim needs Node\.js 26 or later, but this is v20\./);
  expect(status).toBe(2);
});
