/**
 * Opens files that release 0.3.0 (commit b8f19f7f) wrote: the recording of a three-node cluster, and
 * its dump. Never regenerate them. If a format changes, keep reading the old one.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { tempDirectoryPerTest } from '../support/cli-program';
import { unwrap } from '../support/explained-runs';
import { call } from '../support/node-client';
import { LOOPBACK, RealNodes } from '../support/real-nodes';
import { runCli } from '../support/run-cli';

const RECORDING = join(__dirname, 'version-0.3', 'recording');
const DUMP = join(__dirname, 'version-0.3', 'dump.jsonl');

const a = tempDirectoryPerTest();

describe('a recording', () => {
  test('is checked whole', async () => {
    const { code, stdout, stderr } = await runCli(a.here, 'check', RECORDING);
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout).toContain('The history of 20 operations is linearizable.');
    expect(stdout).not.toMatch(/incomplete|missing|damaged/);
  });

  test('explains its replies', async () => {
    const { stdout } = await runCli(a.here, 'explain', RECORDING, '--key', 'counter');
    expect(unwrap(stdout.split('\n'))).toMatch(/read of "counter" .* returned "42"/);
  });

  // A replay is exact only while the node behaves as it did in that release.
  test('is replayed to its end or to the first difference', async () => {
    const { code, stdout, stderr } = await runCli(a.here, 'replay', RECORDING);
    const endings = stdout.match(/\.rec: (\d+ inputs and|the first difference is at)/g);
    expect([endings?.length, stderr]).toEqual([3, '']);
    expect(code).toBe(stdout.includes('the first difference') ? 4 : 0);
  });
});

test('a dump is restored whole', async () => {
  const nodes = new RealNodes();
  try {
    await nodes.start(1, { directory: a.here.at('data') });
    const at = ['--host', LOOPBACK, '--port', String(nodes.ports[0])];
    expect((await runCli(a.here, 'restore', DUMP, ...at)).stdout).toContain('Restored 6 keys');
    expect(await call(nodes.ports[0]!, 'GET', 'clé')).toBe('naïve "text"');
    await runCli(a.here, 'dump', ...at, '--out', 'again.jsonl');
    const entriesOf = (dump: string) => dump.split('\n').slice(1, -2).sort();
    expect(entriesOf(a.here.read('again.jsonl'))).toEqual(entriesOf(readFileSync(DUMP, 'utf8')));
  } finally {
    await nodes.end();
  }
});
