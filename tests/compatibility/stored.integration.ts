/** Releases wrote the files in `stored`. The runs come from `searches/stale-read.yaml`. */

import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readEventLine, readHeader } from '../../src/history/event-log';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();
const STORED = join(__dirname, 'stored');

test.each([1, 2, 3, 4, 5, 6, 7, 8, 9])(
  'a saved search of format %d opens whole',
  async (format) => {
    cpSync(join(STORED, 'searches'), a.here.at('.'), { recursive: true });
    const file = `format-${format}.json`;
    const { code, stdout } = await runCli(a.here, 'search', '--merge', file, '--no-shrink');
    expect(code).toBe(1);
    expect(stdout).toMatch(/acknowledgedWritesSurvive[^]*--seed 1\b[^]*2 of 6 runs failed/);
  },
);

describe.each([
  [3, 3247],
  [4, 3247],
  [5, 3245],
])('a saved run with events of format %d', (format, time) => {
  const run = join(STORED, `events-${format}`);

  test('has readable events', () => {
    const [header, ...lines] = readFileSync(join(run, 'events.ndjson'), 'utf8')
      .trimEnd()
      .split('\n');
    expect(readHeader('log', header!)).toMatchObject({ version: format, scenario: 'stale-read' });
    const events = lines.flatMap((line) => readEventLine('log', line) ?? []);
    expect(events).toHaveLength(39);
    expect(events).toContainEqual(expect.objectContaining({ time, value: 'v0' }));
  });

  test('still shows its failure', async () => {
    const { stdout } = await runCli(a.here, 'explain', run, '--check', 'acknowledgedWritesSurvive');
    expect(stdout).toMatch(/"cart".*"v0"/);
  });
});

test('a recording of format 3, which release 0.9 wrote, is checked and explained', async () => {
  const recording = join(STORED, 'recording-3');
  const { code, stdout } = await runCli(a.here, 'check', recording);
  expect([code, stdout]).toEqual([0, expect.stringContaining('17 operations is linearizable')]);
  expect((await runCli(a.here, 'explain', recording, '--key', 'counter')).stdout).toContain('"41"');
  expect([0, 4]).toContain((await runCli(a.here, 'replay', recording)).code);
});
