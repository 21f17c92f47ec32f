import { SearchSaver } from '../../../../src/cli/commands/search/search-saver';
import { readSearchFile } from '../../../../src/cli/commands/search/search-file';
import { NO_RESULTS } from '../../../../src/search/results/results';
import { writeProtocol } from '../../../run/lonely-protocol';
import { tempDirectoryPerTest } from '../../../support/cli-program';

const a = tempDirectoryPerTest();

/** Once `search.json` counts this many runs, the next run kills the process, if `armed` exists. */
const killAfter = (runs: number) => `
  const fs = require('node:fs');
  const saved = () => JSON.parse(fs.readFileSync('found/search.json', 'utf8')).found.runs;
  if (fs.existsSync('armed') && saved() >= ${runs}) process.kill(process.pid, 'SIGKILL');`;

function killedSearch(runs: number, seeds: number) {
  writeProtocol(a.here, killAfter(runs));
  a.here.write('armed', '');
  const args = [
    'search',
    'x.yaml',
    '--no-faults',
    '--seeds',
    String(seeds),
    '--jobs=1',
    '--no-shrink',
    '--json',
  ];
  const killed = a.here.run(...args, '--out', 'found');
  expect([killed.code, killed.stdout]).toEqual([null, '']);
  a.here.shell('rm armed');
  return { args, stderr: killed.stderr, found: readSearchFile(a.here.at('found')).found };
}

test('a search that is killed in its first seed resumes to the report of a whole search', () => {
  const { args } = killedSearch(0, 3);
  const resumed = a.here.run('search', '--resume', 'found', '--no-shrink', '--json');
  expect(resumed).toEqual(a.here.run(...args));
  expect(a.here.list('found')).toEqual(['search.json']);
});

test('a killed search has printed its failure once, and saved the seeds after it', () => {
  const { stderr, found } = killedSearch(2, 1_000_000);
  expect(stderr).toMatch(/^Seed 1 failed: viewsAgree\n {2}Replay: .* --seed 1\n$/);
  expect(found.failures).toMatchObject([{ check: 'viewsAgree', seed: 1, runs: found.runs }]);
  const resumed = a.here.run('search', '--resume', 'found', '--fail-fast', '--no-shrink');
  expect([resumed.code, resumed.stderr]).toEqual([1, '']);
  expect(readSearchFile(a.here.at('found')).found.runs).toBe(found.runs + 1);
});

test.each([
  [0.001, 1],
  [0.5, 50],
])('after a save of %d s, the next is due in %d s', (cost, interval) => {
  const seeds = { first: 1, last: 9 };
  const search = { ringsim: '', file: 'x.yaml', digest: '', faults: 'none', seeds } as const;
  const times = [0, cost, 0.99 * interval, interval];
  const file = { flag: '--out', path: a.here.at('found.json') };
  const saver = new SearchSaver(file, { search, part: seeds }, () => times.shift()!);
  saver.save(NO_RESULTS);
  expect([saver.isDue, saver.isDue]).toEqual([false, true]);
});
