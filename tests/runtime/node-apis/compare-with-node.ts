/**
 * Runs the same cases on Node.js and in the simulator, and compares them. Plug-ins and programs have
 * different event loops, so each case is simulated as both.
 */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { loadScenario, runScenario, type Scenario } from '../../../src';
import { writeFiles } from '../process/test-machine';

/** The body of an async function, by the name of the case. */
export type Cases = Readonly<Record<string, string>>;

/** How the simulator runs a case. */
type Form = 'plug-in' | 'program';

/** Returns a string literal for a package that `make test-integration` has installed. */
export function packagePath(name: string): string {
  // Jest's own resolver does not find a package that is only an ES module.
  return JSON.stringify(createRequire(join(__dirname, '../packages/package.json')).resolve(name));
}

const REAL_CASE_MS_MAX = 60_000;

const RUNNER = `
  function plain(key, converted) {
    const value = this[key];
    if (value instanceof Error) return { ...Object.fromEntries(Object.entries(value).sort()), name: value.name, message: value.message };
    if (value instanceof Uint8Array) return (Buffer.isBuffer(value) ? 'Buffer ' : 'bytes ') + Buffer.from(value).toString('hex');
    return value === undefined || typeof value === 'bigint' ? typeof value + ' ' + value : converted;
  }
  exports.run = async (index, print) => {
    const log = (...values) => void print(JSON.stringify(values, plain));
    const attempt = async (work) => { try { log(await work()); } catch (error) { log('threw', error); } };
    log('returned', await CASES[index](log, attempt));
  };`;

const ON_NODE = `const fs = require('node:fs'), { run, count } = require('./cases.js');
  (async () => {
    const outputs = [];
    for (let index = 0; index < count; index++) {
      const lines = (outputs[index] = []);
      process.chdir(fs.mkdtempSync(__dirname + '/case-'));
      await new Promise((resolve, reject) => {
        process.removeAllListeners('uncaughtException').on('uncaughtException', reject);
        setTimeout(reject, ${REAL_CASE_MS_MAX}, new Error('the case did not end'));
        run(index, (line) => lines.push(line)).then(resolve, reject);
      }).catch((error) => lines.push('failed on Node.js: ' + error.stack));
    }
    process.stdout.write(JSON.stringify(outputs), () => process.exit());
  })();`;

const PLUGIN = `const { fields } = require('ringsim');
  module.exports = { name: 'cases', async: true, ownsNode: true,
    parameters: { index: { what: 'The case.', kind: 'word', words: WORDS, default: 'case0' } },
    events: { logged: { fields: { line: fields.json() } } },
    create(host, { index }) {
      const print = (line) => host.record({ kind: 'logged', line });
      if (host.self === 1) setTimeout(() => require('./cases.js').run(Number(index.slice(4)), print), 1);
      return {};
    } };`;

/** Output is encoded and split, because a logged error fails a run, and a long write is cut. */
const PROGRAM = `const print = (line) => {
    for (const part of Buffer.from(line + '\\n').toString('hex').match(/.{1,2000}/g)) console.log('case ' + part);
  };
  setTimeout(() => require('./cases.js').run(Number(process.argv[2]), print).then(() => process.exit()), 1);`;

/** Runs all cases on Node.js, and returns a function that simulates and compares one of them. */
export function runCases(
  prelude: string,
  bodies: readonly string[],
  settings = '',
  forms: readonly Form[] = ['plug-in', 'program'],
): (index: number) => void {
  const functions = bodies.map((body) => `async (log, attempt) => {\n${body}\n}`);
  const directory = writeFiles({
    'cases.js': `${prelude}\nconst CASES = [${functions.join()}]; exports.count = CASES.length; ${RUNNER}`,
    'on-node.js': ON_NODE,
    'program.js': PROGRAM,
    'plugin.js': PLUGIN.replace('WORDS', JSON.stringify(bodies.map((_, i) => `case${i}`))),
  });
  const node = spawnSync(process.execPath, ['on-node.js'], {
    cwd: directory,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (node.status !== 0) throw new Error(`Node.js could not run the cases: ${node.stderr}`);
  const real = JSON.parse(node.stdout) as string[][];

  const load = (keys: string) => {
    const file = join(directory, 'case.yaml');
    writeFileSync(file, `${keys}\nduration: 60s\n${settings}`);
    return loadScenario(file);
  };
  const eventsOf = (scenario: Scenario) => runScenario(scenario, { seed: 1 }).events;
  const loadPlugin = () => {
    const plugin = load('protocol: ./plugin.js\ncluster: { nodes: 2 }');
    return (index: number) => {
      const membership = { ...plugin.cluster.membership, index: `case${index}` };
      return eventsOf({ ...plugin, cluster: { ...plugin.cluster, membership } })
        .where({ kind: 'storeEvent' })
        .map(({ fields }) => fields['line']);
    };
  };
  const loadProgram = () => {
    const program = load('apps: [{ name: cases, run: ./program.js }]');
    return (index: number) => {
      const apps = program.apps!.map((app) => ({ ...app, args: [String(index)] }));
      const parts = eventsOf({ ...program, apps })
        .where({ kind: 'appLogged' })
        .map(({ text }) => /^case (\w+)/.exec(text)?.[1] ?? '');
      return Buffer.from(parts.join(''), 'hex').toString().split('\n').slice(0, -1);
    };
  };
  // Loading a scenario bundles all cases, which takes longer than running one.
  const loaded = forms.map((form) => ({
    form,
    linesOf: form === 'plug-in' ? loadPlugin() : loadProgram(),
  }));

  return (index) => {
    for (const { form, linesOf } of loaded)
      expect({ [form]: linesOf(index) }).toEqual({ [form]: real[index] });
  };
}

/**
 * Declares a test for each case. A case can call `log(...values)`, and `await attempt(work)`, which
 * logs the result or the error of a function. Both sides must log and return the same values; an
 * error is compared by its name, message and enumerable fields. A case must not throw.
 *
 * On Node.js, the cases run in one process, each in an empty working directory, so they must close
 * what they open, and listen only on loopback. In the simulator, each has its own runs.
 * @param prelude CommonJS code that precedes the cases, such as calls of `require`
 */
export function compareWithNode(prelude: string, cases: Cases, forms?: readonly Form[]): void {
  const names = Object.keys(cases);
  let expectMatch: (index: number) => void;

  beforeAll(() => {
    expectMatch = runCases(prelude, Object.values(cases), '', forms);
  });

  test.each(names)('%s', (name) => {
    expectMatch(names.indexOf(name));
  });
}
