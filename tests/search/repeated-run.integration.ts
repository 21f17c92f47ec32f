/** A search repeats its first seeds, with a fresh instance of the plug-in's module for each boot. */

import { createRequire } from 'node:module';
import { cluster, membershipProtocol, type PluginOptions } from '../../src';
import { searchScenario } from '../../src/api/search/search-scenario';
import { callSiteOf } from '../../src/plugins/definition/plugin-definition';
import { PLUGIN_API } from '../../src/plugins/definition/plugin-module';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { asWritten } from '../support/as-written';

const a = tempDirectoryPerTest();

/** `boot` runs in `create`, and `state` is what the invariant sees. */
function definition({ boot = '', state = '1', holds = 'true' }): string {
  return `{ name: 'mine', ownsNode: true, messages: { ping: {} },
  create(host) {
    let n = 0; ${boot};
    host.setTimer(10, () => host.send(1, { kind: 'ping', n }));
    return { onMessage() {}, inspect: () => ({ state: ${state} }) };
  },
  invariants: { holds: (nodes) => { const states = [...nodes.values()].map((each) => each.state); return ${holds}; } } }`;
}

async function search(top: string, parts: Parameters<typeof definition>[0]) {
  a.here.write('mine.js', `${top};\nmodule.exports = ${definition(parts)};`);
  a.here.write('x.yaml', 'duration: 1s\ncluster: { nodes: 3 }\nexpect: [invariants]');
  const flags = ['--protocol=./mine.js', '--seeds=4', '--jobs=1', '--no-shrink'];
  const { code, stdout } = await runCli(a.here, 'search', 'x.yaml', ...asWritten(flags));
  return `${code} ${stdout.replace(/\s+/g, ' ')}`;
}

const SHARED = /nondeterminism.* share state through a module variable of \S*mine/;
const ELECTION = {
  boot: 'leader ??= host.self',
  state: 'leader === host.self',
  holds: 'states.filter(Boolean).length < 2',
};

test.each([
  ['a message', 'let last = 0', { boot: 'n = ++last' }],
  ['a message, by the time of loading,', 'const loaded = Date.now()', { boot: 'n = loaded % 997' }],
  ['only an invariant', 'let leader', ELECTION],
])('shared state that affects %s stops the search', async (_, top, parts) => {
  const output = await search(top, parts);
  expect(output).toMatch(SHARED);
  expect(output).toMatch(/^1 .*Stopped because the runs do not repeat/);
  expect(output).toMatch(/Replay: \S+ search x.yaml --seeds 1..1 /);
});

test('a leak that the guard does not know stops the search', async () => {
  const top = `const fs = require('node:fs'), file = __dirname + '/boots'`;
  const boot = `fs.appendFileSync(file, '.'); n = fs.statSync(file).size`;
  expect(await search(top, { boot })).toMatch(/^1 .*two runs of this seed differ, so \S*mine.js/);
});

test('a reference to node:crypto that the module has saved is forbidden', async () => {
  const top = `const { randomInt } = require('node:crypto')`;
  expect(await search(top, { boot: 'n = randomInt(9)' })).toMatch(/crypto.randomInt was used/);
});

test.each([
  ['a counter', 'let boots = 0', { boot: 'boots++', state: 'boots' }],
  [
    'a cache',
    'const logs = new Map()',
    { boot: 'n = logs.get(8) ?? Math.log2(8); logs.set(8, n)' },
  ],
  ['the time of loading', 'const loadedAt = Date.now()', {}],
  ['a symbol', 'const UP = Symbol()', { state: 'UP', holds: 'states.every((s) => s === UP)' }],
])('a module with %s passes', async (_, top, parts) => {
  expect(await search(top, parts)).toMatch(/^0 /);
});

describe('in the library', () => {
  const searchWith = (protocol: NonNullable<PluginOptions['protocol']>) => {
    const scenario = cluster({ nodes: 3, duration: '1s', expect: ['invariants'] }, { protocol });
    searchScenario(scenario, { seeds: 1, faults: false, shrink: false });
  };

  // Jest's source maps name a top-level frame after the function that it calls.
  test.each(['<anonymous>', 'membershipProtocol'])('a module is evaluated afresh (%s)', (frame) => {
    // The module must use this copy of the library, whose definitions note where they were made.
    Reflect.set(globalThis, 'library', PLUGIN_API);
    const defined = `library.membershipProtocol(${definition(ELECTION)})`;
    a.here.write('mine.js', `let leader;\nexports.mine = ${defined};`);
    const { mine } = createRequire(__filename)(a.here.at('mine.js')) as { mine: never };
    const definedAt = callSiteOf(mine)!;
    definedAt.stack = definedAt.stack!.replace(/Object\.\S+(?= .*mine.js)/, `Object.${frame}`);
    expect(() => {
      searchWith(mine);
    }).toThrow(/share state/);
    Reflect.deleteProperty(globalThis, 'library');
  });

  test('an inline definition fails only if its state outlives a run and affects it', () => {
    let boots = 0;
    const inline = (delay: () => number) =>
      membershipProtocol({
        name: 'inline',
        ownsNode: true,
        messages: { ping: {} },
        create(host) {
          boots++;
          host.setTimer(delay(), () => undefined);
          return { onMessage: () => undefined, inspect: () => ({ id: host.self }) };
        },
        invariants: { holds: (nodes) => [...nodes.values()].every(({ id }) => id > 0) },
      });
    const info = jest.spyOn(console, 'info').mockImplementation();
    searchWith(inline(() => 1));
    info.mockRestore();
    expect(() => {
      searchWith(inline(() => 1 + (boots % 997)));
    }).toThrow(/two runs of this seed differ/);
  });
});
