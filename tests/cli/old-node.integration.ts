import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const AS_OLDER = `data:text/javascript,
  Object.defineProperty(process, 'version', { value: 'v25.9.0' });
  Object.defineProperty(process.versions, 'node', { value: '25.9.0' });`;

test('an older Node.js is refused, with the version to install', () => {
  const args = ['--import', AS_OLDER, join(__dirname, '../../Application'), '--version'];
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(stderr).toBe('ringsim needs Node.js 26 or later, but this is v25.9.0\n');
  expect(status).toBe(2);
});
