/** Plants a student's typical mistakes in the example solutions, and reads the first screen. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import '../../../../src/jest';
import { loadScenario, runScenario } from '../../../../src/index';
import { LIMITS_MS } from '../../../../src/watchdog/handler-time-limit';
import type quorumStore from '../../../../examples/quorum-store';
import { loadPlugin } from '../../../../src/plugins/loading/load-plugin';
import { runCli, runCliCommand } from '../../../support/run-cli';
import { QUICK, ROOT, tempDirectoryPerTest } from '../../../support/cli-program';
import { patchedProtocol } from '../../../support/custom-protocol';
import { GOSSIP, QUORUM } from '../../../support/examples';
import { sweep } from '../../../support/trials';

const a = tempDirectoryPerTest();

type Patch = readonly [part: string, instead: string];

/** Writes the example with the patches, and returns the flags that load it. */
function plant(example: string, patches: readonly Patch[], file = 'mine.ts'): string[] {
  // Periodic repair only makes the runs slow.
  const quick = example.replace(
    '    this.repair();\n  }\n\n  onOperation',
    '\n  }\n\n  onOperation',
  );
  const source = patches.reduce(
    (text, [part, instead]) => patchedProtocol(part, instead, text),
    quick,
  );
  a.here.write(file, source);
  return [example === QUORUM ? '--store' : '--protocol', file];
}

const unwrapped = (text: string) => text.replace(/\s+/g, ' ');

const COUNTS_REPEATS: Patch[] = [
  ['pending.replies.set(from, reply)', 'pending.replies.set(pending.replies.size, reply)'],
  [
    'this.host.send(coordinator, reply)',
    'for (const _ of [1, 2]) this.host.send(coordinator, reply)',
  ],
];

type Mistake = [name: string, scenario: string, example: string, patches: Patch[], cause: RegExp];

const PINNED: Mistake[] = [
  [
    'no response',
    'create',
    QUORUM,
    [['else respond(reply.result);', '']],
    /n\d+ never called respond for the create of "07sZ5"/,
  ],
  [
    'wrong replicas',
    'read',
    QUORUM,
    [['of host.replicasOf(operation.key))', 'of [1, 2, 3])']],
    /"07sZ5" belongs on n3, n7 and n8, .* went to n1, n2 and n3\./,
  ],
  [
    'too few replicas',
    'create',
    QUORUM,
    [['of host.replicasOf(operation.key))', 'of host.replicasOf(operation.key).slice(0, 2))']],
    /n8 should have executed it, but never called host\.recordServed/,
  ],
  [
    'a delete of a missing key that succeeds',
    'delete',
    QUORUM,
    [["type !== 'put' &&", "type !== 'delete' &&"]],
    /found 204 success lines cause .*? The key does not exist/,
  ],
  [
    'no join',
    'singlefailure',
    GOSSIP,
    [['for (const each of entries) this.merge(each);', '']],
    /n1 never called host\.updateView\(2, 'alive'\), although it received messages from n2/,
  ],
];

const OTHERS: Mistake[] = [
  [
    'a success that comes during the next test',
    'update',
    QUORUM,
    [['else respond(reply.result);', 'else this.host.setTimer(9, () => respond(reply.result));']],
    /The response to T3 part 2 must come before tick 285, .* It counted toward T4 instead\./,
  ],
  [
    'a quorum of one',
    'read',
    QUORUM,
    [['agreeing.length < needed', 'agreeing.length < 1']],
    /It needs a quorum of 2, but had 1\./,
  ],
  [
    'a reply that counts twice',
    'read',
    QUORUM,
    COUNTS_REPEATS,
    /on a repeated reply from n3, so its quorum may count n3 twice/,
  ],
  [
    'no re-replication',
    'read',
    QUORUM,
    [['this.store(key, entry);', '']],
    /is a replica, but did not find the key/,
  ],
  [
    'no removal',
    'singlefailure',
    GOSSIP,
    [['this.remove(member)', 'continue']],
    /n2 crashed at tick 100, but n1 never called host\.updateView\(2, 'removed'\)/,
  ],
  [
    'a short timeout',
    'singlefailure',
    GOSSIP,
    [
      ['silence < options.removeTicks / 2', 'silence < 2'],
      ['silence >= options.removeTicks', 'silence >= 3'],
    ],
    /but n\d+ was alive\. n\d+ had .* \d+ ticks earlier/,
  ],
  [
    'gossip about failed nodes',
    'multifailure',
    GOSSIP,
    [
      ['silence < options.removeTicks / 2', 'silence < options.removeTicks'],
      [
        'const known = this.newest.get(member);',
        'const known = this.heardAt.has(member) ? this.newest.get(member) : undefined;',
      ],
    ],
    /A removed node came back: n\d+ crashed at tick 100, .* added it again at tick 1\d\d/,
  ],
];

test.each(sweep(PINNED, OTHERS))(
  'grade names the mistake: %s',
  async (_, scenario, example, patches, cause) => {
    const flags = plant(example, patches);
    const { code, stdout } = await runCli(
      a.here,
      'grade',
      `testcases/${scenario}.conf`,
      '--seeds',
      '1',
      ...flags,
    );
    expect(code).toBe(1);
    expect(unwrapped(stdout)).toMatch(cause);
  },
);

test('the replay and the explanation name the mistake too', async () => {
  a.here.write('x.conf', QUICK);
  const flags = plant(QUORUM, [['else respond(reply.result);', '']]);
  const { stdout, replay } = await runCli(a.here, 'grade', 'x.conf', '--seeds', '1', ...flags);
  for (const command of [replay, /^ {2}explain +(.*)$/m.exec(stdout)![1]!])
    expect((await runCliCommand(a.here, command)).stdout).toContain('never called respond');
});

test('a late response is blamed on its deadline, and not on the crashes of the test', async () => {
  const flags = plant(QUORUM, [['this.options.timeoutTicks,', 'this.options.timeoutTicks * 6,']]);
  const args = ['explain', 'testcases/read.conf', '--check', 'T3 part 1', ...flags];
  const [opening, headline] = (await runCli(a.here, ...args)).stdout.split('\n\n').map(unwrapped);
  expect(opening).toMatch(/too late .* from tick 225: at tick 285\. .* before tick 275/);
  expect(opening! + headline!).not.toContain('crashed');
});

test('explain points out a repeated reply in any scenario', async () => {
  const operations = '[{ at: 5s, operation: put, key: k, value: v, coordinator: n1 }]';
  a.here.write(
    'x.yaml',
    `duration: 6s\ncluster: { nodes: 5, replication: {} }\nworkload: { operations: ${operations} }\n`,
  );
  const explain = async (patches: Patch[]) => {
    const flags = plant(QUORUM, patches);
    await runCli(a.here, 'run', 'x.yaml', '--events', 'events.jsonl', ...flags);
    const line = a.here
      .read('events.jsonl')
      .split('\n')
      .find((each) => each.includes('"completed"'))!;
    const { id } = JSON.parse(line) as { id: number };
    return unwrapped(
      (await runCli(a.here, 'explain', 'x.yaml', '--event', `${id}`, ...flags)).stdout,
    );
  };
  expect(await explain(COUNTS_REPEATS)).toContain('n1 ended the put on a repeated reply');
  expect(await explain([])).toMatch(/^(?!.*repeated reply).*succeeded/);
});

test('a run that throws scores 0, and grading goes on', async () => {
  a.here.write('x.conf', QUICK);
  a.here.write('y.conf', 'MAX_NNB: 3\nCRUD_TEST: DELETE\n');
  const throws = "if (type === 'delete') throw new Error('unfinished');\n    let result";
  const flags = plant(QUORUM, [['let result', throws]], 'my store (2).ts');
  const { code, stdout, replay } = await runCli(
    a.here,
    'grade',
    'y.conf',
    'x.conf',
    '--seeds',
    '2',
    ...flags,
  );
  expect(code).toBe(2);
  expect(unwrapped(stdout)).toMatch(
    /y: seed 1 could not finish, and scored 0 cause .*unfinished \(my store \(2\)\.ts:\d+:\d+\)/,
  );
  expect(stdout).toContain('Mean score: 3 of 10 points');
  expect((await runCliCommand(a.here, replay)).stderr).toContain('Error: unfinished');
});

test('an infinite loop skips the other seeds of its scenario', async () => {
  const flags = plant(GOSSIP, [['this.gossip();', 'for (;;);']]);
  const limit = jest.replaceProperty(LIMITS_MS, 'command', 1000);
  const { code, stdout } = await runCli(a.here, 'grade', 'testcases/multifailure.conf', ...flags);
  limit.restore();
  expect(code).toBe(2);
  expect(unwrapped(stdout)).toMatch(/seed 1 could not finish.* seeds were skipped.* 1 of 1 runs/);
});

test('a pattern that the shell did not expand selects the bundled scenarios', async () => {
  const { firstLine } = await runCli(a.here, 'grade', 'testcases/*failure.conf', '--seeds', '1');
  expect(firstLine).toBe('Grading 3 scenarios, seeds 1 to 1');
  const { code, stderr } = await runCli(a.here, 'grade', 'testcases/*.cnf');
  expect([code, stderr]).toEqual([2, expect.stringContaining('testcases/*.cnf')]);
});

/** Returns the text of the innermost lines of mine.ts that the first failure's table cites. */
function sourcesIn(stdout: string): string[] {
  const lines = a.here.read('mine.ts').split('\n');
  const places = stdout.split('  replay ')[0]!.matchAll(/\(mine\.ts:(\d+)/g);
  return Array.from(places, ([, line]) => lines[Number(line) - 1]!.trim());
}

test('grade names the lines that sent a request to the wrong node and executed it', async () => {
  const flags = plant(QUORUM, [['of host.replicasOf(operation.key))', 'of [1, 2, 3])']]);
  const { stdout } = await runCli(a.here, 'grade', 'testcases/read.conf', '--seeds', '1', ...flags);
  expect(sourcesIn(stdout)).toContain("host.send(replica, { kind: 'execute', operation, time });");
  expect(stdout).toMatch(/n[12](, n\d)*: execute from n\d+'s[^⇒]*⇒ stored\s+\(mine\.ts:/);
});

test('a run names the line of an async protocol that removed a live node, and logs once', async () => {
  const skeleton = readFileSync(join(ROOT, 'templates/membership/protocol.ts'), 'utf8');
  const removal = "if (beat === 9 && host.self === 1) host.updateView(3, 'removed');";
  const flags = plant(skeleton, [
    ['beat++;', `beat++;\nif (beat === 3 && host.self === 1) console.error('third');\n${removal}`],
    ['onMessage(_from, _message) {', "onMessage(from) {\nhost.updateView(from, 'alive');"],
  ]);
  const log = jest.spyOn(console, 'error').mockImplementation();
  const { stdout } = await runCli(a.here, 'run', 'testcases/singlefailure.conf', ...flags);
  expect(sourcesIn(stdout.slice(stdout.indexOf('accuracy:')))).toContain(removal);
  expect(log).toHaveBeenCalledTimes(1);
  log.mockRestore();
});

test('grade takes the placement of a store that has its own', async () => {
  const flags = plant(QUORUM, [
    ['of host.replicasOf(operation.key))', 'of this.replicasOf())'],
    ['\n  onOperation', '\n  replicasOf() {\n    return [1, 2, 3];\n  }\n\n  onOperation'],
    ['else respond(reply.result);', ''],
  ]);
  a.here.write('x.conf', QUICK);
  const { stdout } = await runCli(a.here, 'grade', 'x.conf', '--seeds', '1', ...flags);
  expect(unwrapped(stdout)).toMatch(/cause n\d+ never called respond/);
});

test('Jest names the mistake and its line', () => {
  a.here.write('x.conf', QUICK);
  plant(QUORUM, [['else respond(reply.result);', '']]);
  const store = loadPlugin(a.here.path, 'mine.ts').definition() as typeof quorumStore;
  const run = runScenario(loadScenario(a.here.at('x.conf'), { store }));
  expect(() => {
    expect(run).toMeetExpectations();
  }).toThrow(/cause +n\d+ never called respond.*Key ".*\(mine\.ts:\d+/s);
});

describe('an async protocol', () => {
  const skeleton = readFileSync(join(ROOT, 'templates/membership/protocol.ts'), 'utf8');
  const grade = async (...patches: Patch[]) => {
    const args = ['testcases/singlefailure.conf', '--seeds', '1', ...plant(skeleton, patches)];
    return (await runCli(a.here, 'grade', ...args)).stdout;
  };

  test('that keeps reporting a crashed node as alive is shown that call', async () => {
    const refresh = "for (let n = 1; n <= 10; n++) host.updateView(n, 'alive');";
    const stdout = await grade(['onMessage(_from, _message) {', `onMessage() {\n${refresh}`]);
    expect(unwrapped(stdout)).toMatch(/still called host\.updateView\(2, 'alive'\) at tick 69\d/);
    expect(sourcesIn(stdout.slice(stdout.indexOf('still')))).toContain(refresh);
  });

  test('that sleeps without `await` is told so', async () => {
    const stdout = unwrapped(await grade(['await host.sleep', 'host.sleep']));
    expect(stdout).toContain('missing `await`');
    expect(stdout).not.toContain('ringsim-replace');
  });
});

test('a protocol and a store are graded together, each in the scenarios that run it', async () => {
  const flags = ['--protocol', './protocol.ts', '--store', './store.ts', '--seeds', '1'];
  const grade = (...names: string[]) =>
    runCli(a.here, 'grade', ...names.map((name) => join(ROOT, 'testcases', name)), ...flags);
  a.here.write('protocol.ts', GOSSIP);
  a.here.write('store.ts', QUORUM);
  const both = await grade('singlefailure.conf', 'create.conf');
  expect([both.code, both.stdout]).toEqual([0, expect.stringContaining('score: 33 of 33')]);
  const unused = await grade('singlefailure.conf');
  expect([unused.code, unused.stderr]).toEqual([2, expect.stringContaining('would not run')]);
  a.here.write('store.ts', QUORUM.replace('onOperation(', 'onOperation() {}\n  unused('));
  expect((await grade('singlefailure.conf', 'create.conf')).stdout).toContain('score: 30 of 33');
});
