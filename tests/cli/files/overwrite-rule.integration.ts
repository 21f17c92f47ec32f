import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { loadScenario, runScenario, saveRun } from '../../../src';
import { SingleOutputFile } from '../../../src/cli/files/single-output-file';
import { COVERAGE_FORMAT, PAGE_FORMAT } from '../../../src/outputs/output-formats';
import { mayOverwrite } from '../../../src/outputs/overwrite-rule';
import { formatLcov } from '../../../src/search/coverage/lcov';
import { LOGS, QUICK, tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';

const a = tempDirectoryPerTest();

const PASSING = `duration: 1s
cluster: { nodes: 3, replication: {} }
workload: { operations: [{ at: 500ms, operation: create, key: k, value: v }] }
`;
const FAILING = 'duration: 9s\ncluster: { nodes: 2 }\nexpect: [messageLoad: { atMost: 1/10s }]\n';
const COMPARE = 'compare x.yaml --vary cluster.nodes=3,4 --seeds 1 --jobs 1';
const SEARCH = 'search bad.yaml --no-faults --seeds 1 --jobs 1';

const cli = (line: string) => runCli(a.here, ...line.split(' '));

beforeEach(() => {
  a.here.write('x.yaml', PASSING);
  a.here.write('bad.yaml', FAILING);
  a.here.write('x.conf', QUICK);
});

async function expectRefused(line: string, file: string, text: string): Promise<void> {
  a.here.write(file, text);
  const { code, stdout, stderr } = await cli(line);
  expect(stderr).toContain(`${file} was edited, or is not a`);
  expect({ code, stdout, kept: a.here.read(file) === text }).toEqual({
    code: 2,
    stdout: '',
    kept: true,
  });
}

test('a course run does not replace the target of a link', async () => {
  symlinkSync('x.yaml', a.here.at('dbg.log'));
  await expectRefused('run x.conf', 'dbg.log', PASSING);
});

test('the refusal of a page without a checksum says which releases write one', async () => {
  a.here.write('x.run.html', '<!doctype html>');
  expect((await cli('view x.yaml --no-open')).stderr).toContain('a release after 0.13 wrote');
});

test.each([
  ['run x.yaml --events o', 'o'],
  ['run x.yaml --operations-csv o', 'o'],
  ['run x.yaml --page o', 'o'],
  ['run x.yaml --out d', 'd/dbg.log'],
  ['run x.yaml --save d', 'd/run.json'],
  ['run x.conf --out d', 'd/msgcount.log'],
  ['run x.yaml x.yaml --out d', 'd/x-2/stats.log'],
  ['view x.yaml --no-open', 'x.run.html'],
  ['ring x.yaml --page o', 'o'],
  [`${COMPARE} --svg o`, 'o'],
  [`${COMPARE} --runs-csv o`, 'o'],
  [`${SEARCH} --no-shrink --out o.json`, 'o.json'],
  [`${SEARCH} --out d`, 'd/1-messageLoad/shrunk.yaml'],
  ['shrink bad.yaml --jobs 1', 'shrunk/shrunk.test.js'],
])('%s refreshes %s, unless it is edited or foreign', async (line, file) => {
  const { code } = await cli(line);
  const again = await cli(line);
  expect(code).not.toBe(2);
  expect(again.code).toBe(code);
  await expectRefused(line, file, `${a.here.read(file)}// mine\n`);
  await expectRefused(line, file, PASSING);
});

test('an output does not replace one of another kind', async () => {
  await cli('run x.yaml --operations-csv o');
  await expectRefused('run x.yaml --events o', 'o', a.here.read('o'));
});

test('a file that appears while the command runs is kept', () => {
  const output = new SingleOutputFile('--out', a.here.at('o'), PAGE_FORMAT, []);
  a.here.write('o', 'mine');
  expect(() => {
    output.write('page');
  }).toThrow('was edited');
  expect(a.here.read('o')).toBe('mine');
});

test('a run of a YAML file leaves the logs of others alone', async () => {
  for (const log of LOGS) a.here.write(log, 'mine');
  expect((await cli('run x.yaml')).code).toBe(0);
  expect(LOGS.map((log) => a.here.read(log))).toEqual(['mine', 'mine', 'mine']);
  mkdirSync(a.here.at('d'));
  a.here.write('d/msgcount.log', 'mine');
  expect((await cli('run x.yaml --out d')).code).toBe(0);
  expect(a.here.read('d/msgcount.log')).toBe('mine');
});

test('a search saves its reproducer beside an edited one', async () => {
  await cli(SEARCH);
  await cli(SEARCH);
  const [name = '', ...others] = a.here.list('shrunk');
  expect(others).toEqual([]);
  a.here.write(`shrunk/${name}`, 'mine');
  const { stdout } = await cli(SEARCH);
  expect(a.here.read('shrunk', name)).toBe('mine');
  expect(stdout).toContain(name.replace('.yaml', '-2.yaml'));
});

test('saveRun refreshes a saved run, unless its seed was edited', () => {
  const file = a.here.at('d/run.json');
  const save = () => {
    saveRun(runScenario(loadScenario(a.here.at('x.yaml')), { seed: 5 }), dirname(file));
  };
  save();
  save();
  a.here.write('d/run.json', a.here.read('d/run.json').replace('"seed": "5"', '"seed": "6"'));
  expect(save).toThrow('run.json was edited');
});

test("coverage replaces its own file, but not Jest's", () => {
  a.here.write('own', formatLcov([{ file: 'a.js', line: 1, runs: 1 }]));
  a.here.write('jest', 'TN:\nSF:a.js\nFNF:0\nFNH:0\nDA:1,1\nBRF:0\nBRH:0\nend_of_record\n');
  const allowed = ['own', 'jest'].map((name) => mayOverwrite(a.here.at(name), COVERAGE_FORMAT));
  expect(allowed).toEqual([true, false]);
});
