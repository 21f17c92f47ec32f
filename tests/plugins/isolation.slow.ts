import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { loadScenario, runScenario } from '../../src';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { sweep } from '../support/trials';

const a = tempDirectoryPerTest();

/** Each node runs `change` in a timer, and n1 also restarts. */
function load(change: string, shown = '0') {
  a.here.write(
    'mine.js',
    `const { fields, protocol } = require('ringsim');
    module.exports = protocol({ name: 'mine', events: { noted: { fields: { value: fields.json() } } },
      create(host) {
        setTimeout(() => { ${change} }, 1);
        setTimeout(() => host.record({ kind: 'noted', value: ${shown} }), 5);
        return {};
      } });`,
  );
  const faults = 'faults: [{ at: 10ms, crash: { nodes: n1, restartAfter: 1ms } }]';
  a.here.write('x.yaml', `protocol: mine.js\nduration: 1s\ncluster: { nodes: 2 }\n${faults}`);
  return loadScenario(a.here.at('x.yaml'));
}

test.each([
  [`process.argv.push(host.self)`, 'process.argv.slice(2)'],
  [`globalThis.performance = (Number(performance) || 0) + host.self`, 'performance'],
  [`process.execArgv.unshift(host.self)`, 'process.execArgv'],
  [`Object.assign(process.env, { [host.self]: 1 })`, 'Object.keys(process.env)'],
  [`process.stdout.on('error', () => {}); process.title += host.self`, 'process.title.slice(4)'],
])('%s changes only its own boot', (change, shown) => {
  const scenario = load(change, `String(${shown})`);
  for (const seed of [1, 2]) {
    const notes = runScenario(scenario, { seed }).events.where({ kind: 'storeEvent' });
    expect(notes.map(({ fields }) => fields['value'])).toEqual(['2', '1', '1']);
  }
});

test.each([
  ['Array.prototype.push(1)', 'Array.prototype'],
  ['Object.assign(JSON, { a: 1 })', 'JSON'],
  [`Object.assign(require('os'), { a: 1 })`, 'os'],
])('%s stops the run, and is undone', (change, name) => {
  expect(() => runScenario(load(change))).toThrow(`${name}: a program`);
  expect([Array.prototype.length, 'a' in JSON]).toEqual([0, false]);
});

/** One each of a synchronous store, an async store, existing code and a program. */
const PINNED = [
  'raft.yaml',
  'chord/original.yaml',
  'existing-code/restart.yaml',
  'apps/unlock/fix.yaml',
];
const OTHERS = readdirSync(join(ROOT, 'examples'), { recursive: true, encoding: 'utf8' }).filter(
  (file) => file.endsWith('.yaml') && !file.startsWith('sharded-search') && !PINNED.includes(file),
);

test.each(sweep(PINNED, OTHERS))(
  'in %s, a seed has the same fingerprint in a fresh process as after other seeds',
  (file) => {
    a.here.write(
      'seeds.js',
      `const { loadScenario, simulation } = require(${JSON.stringify(ROOT)});
    const scenario = loadScenario(process.argv[2]), end = Math.min(scenario.durationTicks, 6000);
    console.log = console.warn = () => {};
    process.stdout.write([7, 8, 7].map((seed) => simulation(scenario, { seed }).runUntil(end).record().fingerprint).join(' '));`,
    );
    const { stdout } = a.here.shell(`node seeds.js ${join(ROOT, 'examples', file)}`);
    const [fresh, , later] = stdout.split(' ');
    expect(fresh).toMatch(/^[0-9a-f]{16}$/);
    expect(later).toBe(fresh);
  },
);
