import { join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';

const a = tempDirectoryPerTest();
const LINES = ['[n1, tick 70] 2 keys', '[n1, tick 70] { a: 1 }'];
const RUN = `const { loadScenario, runScenario } = require(${JSON.stringify(join(ROOT, 'dist/index.js'))});
test('logs', () => { runScenario(loadScenario('mine.yaml')); console.log('[n] after'); });`;

beforeEach(() => {
  a.here.write(
    'store.ts',
    `import { keyValueStore } from 'ringsim';
    export default keyValueStore({ name: 'mine', messages: { ping: { fields: {} } }, create(host) {
      host.setTimer(70, () => { console.log('%d keys', 2); console.info({ a: 1 }); });
      return { onOperation() {}, onMessage() {} };
    } });`,
  );
  a.here.write(
    'mine.yaml',
    'store: ./store.ts\nduration: 1s\ncluster: { nodes: 1, replication: { n: 1 } }\nexpect: [noFalseRemovals]',
  );
  a.here.write('package.json', '{ "jest": { "transform": {} } }');
  a.here.write('mine.test.js', RUN);
});

const linesOf = (output: string) => output.match(/\[n.*/g);
const runTests = (command: string) =>
  a.here.shell(`NO_COLOR=1 '${ROOT}'/node_modules/.bin/${command} 2>&1`).stdout;

test.each(['', ' --fault-kinds loss'])("run%s prints a plug-in's lines once", (flag) => {
  const { stdout } = a.here.run(...`run mine.yaml --no-logs${flag}`.split(' '));
  expect(linesOf(stdout)!.filter((line) => line.includes('tick 70]'))).toEqual(LINES);
});

test('a search discards them', () => {
  const { stdout } = a.here.run('search', 'mine.yaml', '--no-faults', '--seeds', '1');
  expect([stdout, linesOf(stdout)]).toEqual([expect.stringContaining('Rerun: '), null]);
});

test('Vitest prints them, and later lines too', () => {
  const output = runTests('vitest run --globals --reporter=default');
  expect(linesOf(output)).toEqual([...LINES, '[n] after']);
});

test('Jest prints them with their source line', () => {
  const output = runTests('jest');
  expect(linesOf(output)).toEqual([...LINES, '[n] after']);
  expect(output).toMatch(/2 keys\s+at .*store\.ts:3:\d+/);
});

test("Jest prints an async plug-in's error without the simulator's stack", () => {
  a.here.write(
    'store.ts',
    `import { keyValueStore } from 'ringsim';
    export default keyValueStore({ name: 'mine', async: true, create() {
      setTimeout(() => console.error('oops'), 70);
      return { onOperation() {} };
    } });`,
  );
  expect(/oops(.*)console\.log/s.exec(runTests('jest'))![1]!.trim()).toBe('');
});
