/** `search` with a plug-in's module in place of a scenario. */

import { tempDirectoryPerTest } from '../../../support/cli-program';
import { patchedProtocol } from '../../../support/custom-protocol';
import { BEATS_EXAMPLE, QUORUM } from '../../../support/examples';
import { runCli, runCliCommand } from '../../../support/run-cli';
import { sweep } from '../../../support/trials';

const a = tempDirectoryPerTest();

/** It has no key that only a store can have. */
const INVENTS_VALUES = `module.exports = require('ringsim').keyValueStore({
  name: 'invents', async: true, ownsNode: true,
  create: () => ({ onOperation: (_, respond) => respond('ok', 'invented') }),
});`;
const FORGETS = `module.exports = require('ringsim').protocol({
  name: 'forgets',
  create: (host) => ({ inspect: () => host.boot }),
  invariants: { neverRestarts: (nodes) => [...nodes.values()].every((boot) => boot === 1) },
  tolerates: ['restart'],
});`;
const IGNORES_FAREWELLS = patchedProtocol("host.updateView(from, 'left')", '', BEATS_EXAMPLE);

const search = (...args: string[]) => runCli(a.here, 'search', ...args, '--jobs', '1');

interface Failure extends Record<'check' | 'replay' | 'explain' | 'view' | 'shrink', string> {
  readonly reproducer: { readonly file: string };
}

test.each(
  sweep(
    [
      ['conforms', IGNORES_FAREWELLS],
      ['invariants', FORGETS],
    ],
    [['readsWereWritten', INVENTS_VALUES]],
  ),
)('the commands that a search prints repeat a failure of %s', async (check, source) => {
  a.here.write('mine.js', source);
  const { code, stdout } = await search('mine.js', '--json');
  const { failures } = JSON.parse(stdout) as { failures: Failure[] };
  expect([code, failures]).toMatchObject([1, [{ check, runs: 1 }]]);
  const [{ replay, explain, view, shrink, reproducer }] = failures as [Failure];
  const run = (command: string) => runCliCommand(a.here, command);
  const failed = { code: 1, stdout: expect.stringContaining(check) as string };
  expect(await run(replay)).toMatchObject(failed);
  expect(await runCli(a.here, 'run', reproducer.file)).toMatchObject(failed);
  expect((await run(explain)).stdout).toContain('mine.js');
  expect(await run(`${view} --no-open`)).toMatchObject({ code: 0 });
  expect(await run(`${shrink} --jobs 1`)).toMatchObject({ code: 0 });
});

test('a conformance case shrinks to a scenario that the correct protocol passes', async () => {
  a.here.write('mine.js', IGNORES_FAREWELLS);
  const { stdout } = await search('mine.js');
  expect(stdout).toMatch(/^beats: 100 seeds.*After shrinking:.*mine\.js:\d+/s);
  a.here.write('mine.js', BEATS_EXAMPLE);
  const [file] = /shrunk\/\S+\.yaml/.exec(stdout)!;
  expect(await runCli(a.here, 'run', file)).toMatchObject({ code: 0 });
});

test('a saved search of a store resumes, and stops at the next failure', async () => {
  a.here.write('mine.js', INVENTS_VALUES);
  const first = await search('mine.js', '--no-shrink', '--out', 'found.json');
  expect(first.stdout).toMatch(/store invents.*readsWereWritten.*99 seeds left/s);
  expect((await search('--resume', 'found.json', '--no-shrink')).stdout).toContain('98 seeds left');
});

test('a store runs on the protocol of --protocol', async () => {
  a.here.write('store.ts', QUORUM);
  a.here.write('beats.js', BEATS_EXAMPLE);
  const { code, stdout } = await search('store.ts', '--protocol', 'beats.js', '--seeds', '1');
  expect([code, stdout]).toEqual([
    0,
    expect.stringMatching(/protocol beats, store quorum.*conforms/s),
  ]);
});

test.each([
  [['a.js', 'b.js'], 'b.js: to run a store on your own protocol, pass that with --protocol'],
  [['a.js', '--protocol', 'b.js'], '--protocol: names another protocol than a.js; remove the flag'],
  [['missing.ts'], 'missing.ts:1:1: cannot be read: no such file or directory'],
])('search %j is rejected', async (args, problem) => {
  a.here.write('a.js', BEATS_EXAMPLE);
  a.here.write('b.js', BEATS_EXAMPLE);
  expect(await search(...args)).toMatchObject({ code: 2, stderr: `${problem}\n` });
});
