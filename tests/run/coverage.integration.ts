import { readdirSync, readFileSync } from 'node:fs';
import { loadScenario, runScenario } from '../../src';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { asWritten } from '../support/as-written';

const a = tempDirectoryPerTest();

/** Only n1 records `tossed`, and only with some seeds. It is `marked` for one tick. */
function write(members: string, more = ''): void {
  a.here.write(
    'p.js',
    `module.exports = {
  name: 'p', ownsNode: true, messages: {}, events: { tossed: {}, never: {} },
  create(host) {
    let state = { isUp: true, raft: { term: 1 } };
    if (host.self === 1 && host.boot === 1 && host.random.below(2) === 0) host.record({ kind: 'tossed' });
    host.setTimer(300, () => { state.marked = true; });
    host.setTimer(301, () => { delete state.marked; });
    return { onMessage() {}, inspect: () => state };
  },
  settleTicks: () => 10,
  invariants: { up: (nodes) => [...nodes.values()].every((node) => node.isUp) },
  ${members}
};`,
  );
  a.here.write('s.yaml', `protocol: ./p.js\nduration: 1s\ncluster: { nodes: 2 }\n${more}`);
}

async function ask(...args: string[]): Promise<unknown[]> {
  const { code, stdout, stderr } = await runCli(a.here, ...args);
  return [code, (stdout + stderr).replace(/\s+/g, ' ')];
}

const run = (...flags: string[]) => ask('run', 's.yaml', ...flags);
const search = (...flags: string[]) => ask('search', 's.yaml', '--jobs', '1', ...asWritten(flags));
const saying = (code: number, text: string): unknown[] => [code, expect.stringContaining(text)];
const FIRES = '{ at: 500ms, crash: { nodes: n1, restartAfter: 10ms } }';
const when = (event: string) => `faults: [${FIRES}, { id: it, when: ${event}, crash: n2 }]\n`;

describe('a fault step', () => {
  test('that fires in no seed leaves every command undecided', async () => {
    write('', when('never'));
    const undecided = saying(3, 'the step "it" had no effect');
    expect(await run()).toEqual(undecided);
    expect(await run('--faults')).toEqual(undecided);
    expect(await run('--seeds', '2')).toEqual(undecided);
    expect(await search('--seeds', '2')).toEqual(undecided);
    expect(await search('--seeds', '2', '--faults')).toEqual(undecided);
    const vary = ['--vary', 'cluster.nodes=2,3', '--seeds', '1', '--jobs', '1'];
    expect(await ask('compare', 's.yaml', ...vary)).toEqual(undecided);
    for (const shard of ['1', '2'])
      expect((await search('--seeds', '2', '--shard', `${shard}/2`, '--out', shard))[0]).toBe(0);
    expect(await ask('search', '--merge', '1', '2')).toEqual(undecided);
  });

  test('is not blamed if a generated fault has taken its node', async () => {
    const file = a.here.write(
      's.yaml',
      `duration: 20s
cluster: { nodes: 4 }
faults: [{ id: it, at: 15s, crash: { nodes: n2, restartAfter: 1s } }]
expect: [newerIncarnations]`,
    );
    const idle = saying(0, 'it (no node to act on)');
    expect(await run('--seed', '2', '--fault-kinds', 'crash')).toEqual(idle);
    const options = { seed: 2, faults: ['crash'], strict: true } as const;
    const { idleSteps } = runScenario(loadScenario(a.here.at(file)), options);
    expect(idleSteps).toContainEqual({ id: 'it', why: 'no node to act on' });
  });

  test('needs only one seed', async () => {
    write('', when('tossed'));
    expect(await run('--seeds', '6')).toEqual(saying(0, 'it (never triggered, in'));
    expect((await search('--seeds', '6'))[0]).toBe(0);
  });

  test.each([
    [1, 'a failure', 'invariants: { no: () => false },', when('never')],
    [0, 'skipChecks', '', `${when('never')}skipChecks: [coverage]`],
    [
      0,
      'an assumption',
      'assumptions: { none: () => false },',
      'faults: [{ at: 1ms, crash: n1 }, { at: 9ms, start: n1 }]',
    ],
  ])('without an effect exits with %i after %s', async (code, _, members, more) => {
    write(members, more);
    expect([(await run())[0], (await search('--seeds', '1', '--no-shrink'))[0]]).toEqual([
      code,
      code,
    ]);
  });

  test('does not change the exit code of a run without expectations', async () => {
    write('invariants: {},', when('never'));
    expect(await run()).toEqual(saying(0, 'no expectations'));
    expect(await run('--seeds', '2')).toEqual(
      saying(0, 'All 2 runs completed with no expectations'),
    );
  });

  test('of a reproducer may miss once the bug is fixed', async () => {
    const bug = `invariants: { up: (_, { faults }) => { if (faults.length > 0) throw new Error('bug'); return true; } },`;
    write(bug, `faults: [${FIRES}]`);
    expect((await search('--seeds', '1'))[0]).toBe(1);
    const file = `shrunk/${readdirSync(a.here.at('shrunk')).find((name) => name.endsWith('.yaml'))!}`;
    const text = readFileSync(a.here.at(file), 'utf8');
    write('');
    a.here.write(file, text.replace(/faults:.*/, 'faults: [{ when: never, crash: n1 }]'));
    expect(await ask('run', file)).toEqual(saying(0, 'steps that had no effect'));
  });
});

describe('a property', () => {
  const every = (condition: string) => `(nodes) => [...nodes.values()].every((n) => ${condition})`;

  test.each([
    ['invariants', every('!n.isDown'), 'such as `isDown`'],
    ['invariants', every('n.raft.trem !== 0'), 'such as `raft.trem`'],
    ['invariants', every("!('down' in n)"), 'such as `down`'],
    ['invariants', '(nodes) => Object.values(nodes).every((n) => n.isUp)', 'read no field'],
    ['invariants', '(nodes) => [...nodes].every((n) => !n.marked)', 'read no field'],
    [
      'invariants',
      `(nodes, { memory }) => (memory.n = 1) === memory.n && !nodes.get('n1')?.x`,
      '`x`',
    ],
    ['eventually', every('!n.isDown'), 'the property it read only'],
  ])('under %s is undecided if it is %s', async (kind, property, reason) => {
    write(`${kind}: { it: ${property} },`);
    expect(await run()).toEqual(saying(3, reason));
    expect(await search('--seeds', '1')).toEqual(saying(3, reason));
  });

  test.each([
    [3, every('!n.isDown')],
    [0, every('structuredClone(n).isUp')],
  ])('of an async plug-in exits with %i if it is %s', async (code, property) => {
    write(`async: true, invariants: { it: ${property} },`);
    expect((await run())[0]).toBe(code);
  });

  test('under sometimes counts only in a search', async () => {
    write(`sometimes: { it: ${every('!n.isDown')} },`);
    expect((await run())[0]).toBe(0);
    expect(await search('--seeds', '1')).toEqual(saying(3, 'the property it read only'));
  });

  test.each([
    every('n.marked !== false'),
    every('n.raft !== null'),
    every('structuredClone(n).isUp'),
    '(nodes) => nodes.size <= 2',
  ])('passes if it is %s', async (property) => {
    write(`invariants: { it: ${property} },`);
    expect(await run()).toEqual(saying(0, 'met its expectation'));
  });
});
