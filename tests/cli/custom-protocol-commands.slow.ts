import { runCli, runCliCommand } from '../support/run-cli';
import { createApplication } from '../../src/application/create-application';
import { limitHandlerTime } from '../../src/watchdog/handler-time-limit';
import { loadPlugins } from '../../src/cli/files/plugin-modules';
import { driveCommand } from '../../src/cli/runs/drive-command';
import { advance } from '../../src/run/task';
import { readYaml } from '../../src/scenario/formats/yaml/read';
import { tempDirectoryPerTest } from '../support/cli-program';
import {
  BEATS,
  patchedProtocol,
  withPeriodStatement,
  BOOT_TRACKER,
  TRACKING_BOOTS,
} from '../support/custom-protocol';

const a = tempDirectoryPerTest();

const SCENARIO = `
duration: 30s
cluster: { nodes: 4, membership: { protocol: beats, period: 500ms } }
faults: [{ at: 8s, crash: { nodes: n3, restartAfter: 2s } }]
expect: [viewsAgree, noFalseRemovals]
`;
const FAILING = `
duration: 20s
cluster: { nodes: 4, membership: { protocol: beats, period: 500ms } }
network: { loss: 60% }
faults: [{ at: 8s, pause: { nodes: n2, for: 9s } }]
expect: [noFalseRemovals]
`;
const MINE = ['--protocol', './mine.js'];

beforeEach(() => {
  a.here.write('x.yaml', SCENARIO);
  a.here.write('mine.js', BEATS);
});

/** Runs the CLI with `module` as the custom protocol. */
function askWith(module: string, ...args: string[]) {
  a.here.write('mine.js', module);
  return runCli(a.here, ...args, ...MINE);
}

describe('a custom protocol', () => {
  test('runs, and appears in the replay command', async () => {
    const { code, lastLine, fingerprint, replay } = await runCli(a.here, 'run', 'x.yaml', ...MINE);
    expect([code, lastLine]).toEqual([0, expect.stringContaining('x met both expectations')]);
    expect(replay).toBe('./Application run x.yaml --seed 1 --protocol ./mine.js');
    expect((await runCliCommand(a.here, replay)).fingerprint).toBe(fingerprint);
  });

  test('has its messages counted by kind', async () => {
    const { stdout } = await runCli(a.here, 'run', 'x.yaml', '--json', ...MINE);
    const { measures } = JSON.parse(stdout) as { measures: { load: { kinds: object[] } } };
    expect(measures.load.kinds).toContainEqual(expect.objectContaining({ kind: 'here' }));
  });

  test('may give a message the name of a built-in one', async () => {
    const { fingerprint } = await askWith(BEATS, 'run', 'x.yaml');
    const renamed = BEATS.replace(/\bhere\b/g, 'operation');
    expect(await askWith(renamed, 'run', 'x.yaml')).toMatchObject({ code: 0, fingerprint });
  });

  test('gets one warning for a field that exceeds its maximum, and still runs', async () => {
    const module = patchedProtocol('fields.address, 1000', 'fields.address, 2');
    const { code, stderr } = await askWith(module, 'run', 'x.yaml', '--seeds', '2');
    expect(code).toBe(0);
    expect(stderr).toMatch(
      /^\.\/mine\.js: warning: here\.contacts has \d items, but its maximum is 2 \(mine\.js:\d+:\d+\)\n$/,
    );
  });

  test.each(['validate', 'run'])('is refused by %s for an unknown key', async (name) => {
    const module = patchedProtocol('lossTolerance:', `${name}Typo: 1, lossTolerance:`);
    const { code, stderr } = await askWith(module, name, 'x.yaml');
    expect(code).toBe(2);
    expect(stderr).toContain(`${name}Typo is an unknown key`);
  });

  test('is told the line of an invalid field type', async () => {
    const module = patchedProtocol('fields.address, 1000', 'fields.node, 1000');
    const { code, stderr } = await askWith(module, 'validate', 'x.yaml');
    expect(code).toBe(2);
    expect(stderr).toMatch(/expected a field type .*, not undefined \(mine\.js:\d+:\d+\)/);
  });

  test('is saved by name, and is required to replay or explain the run', async () => {
    await runCli(a.here, 'run', 'x.yaml', '--save', 'kept', ...MINE);
    const replayed = await runCli(a.here, 'replay', 'kept', ...MINE);
    expect([replayed.code, replayed.lastLine]).toEqual([
      0,
      'The replay is identical to the saved run. Rerun: ./Application replay kept --protocol ./mine.js',
    ]);
    const explained = await runCli(a.here, 'explain', 'kept', '--check', 'viewsAgree', ...MINE);
    expect([explained.code, explained.stderr]).toEqual([0, '']);
    const without = await runCli(a.here, 'replay', 'kept');
    expect([without.code, without.stderr]).toEqual([2, expect.stringContaining('beats')]);
  });

  test.each(['mine.js', 'beats.js'])('is blamed for a replay after an edit of %s', async (file) => {
    a.here.write('beats.js', BEATS);
    await askWith("module.exports = require('./beats.js');", 'run', 'x.yaml', '--save', 'kept');
    a.here.write(file, withPeriodStatement('this.host.setTimer(1, () => {});'));
    const { code, lastLine, stderr } = await runCli(a.here, 'replay', 'kept', ...MINE);
    expect([code, lastLine]).toEqual([4, expect.stringMatching(/^Your code has changed since/)]);
    expect(stderr).toContain('./mine.js or its imports changed after the run was saved');
    await runCli(a.here, 'view', 'kept', '--no-open', ...MINE);
    expect(a.here.read('kept.run.html').includes('Your code has changed since')).toBe(true);
  });

  test('is suspected before ringsim if a replay differs although its files do not', async () => {
    await runCli(a.here, 'run', 'x.yaml', '--save', 'kept', ...MINE);
    const saved = JSON.parse(a.here.read('kept', 'run.json')) as object;
    a.here.write('kept/run.json', JSON.stringify({ ...saved, fingerprint: '0'.repeat(16) }));
    const { lastLine, stderr } = await runCli(a.here, 'replay', 'kept', ...MINE);
    expect([lastLine, stderr]).toEqual([expect.stringContaining('whether a package that'), '']);
  });

  test('is shrunk by search when it throws', async () => {
    a.here.write('x.yaml', FAILING);
    const module = withPeriodStatement("if (this.others.size > 1) throw new Error('too many');");
    const { stdout } = await askWith(
      module,
      'search',
      'x.yaml',
      '--no-faults',
      '--seeds',
      '2',
      '--out',
      'found',
    );
    const [, again = ''] = /Replay shrunk: (.*)\n/.exec(stdout)!;
    expect(again).toMatch(/^\.\/Application run found\/1-crash\/shrunk\.yaml$/);
    expect(a.here.read('found/1-crash/shrunk.txt')).toMatch(/The run crashed: .*Error: too many/);
    expect((await runCliCommand(a.here, again)).stderr).toContain('Error: too many');
  });

  test('has its parameters validated', async () => {
    expect((await runCli(a.here, 'validate', 'x.yaml', ...MINE)).code).toBe(0);
    a.here.write('x.yaml', SCENARIO.replace('period:', 'perod:'));
    const { code, stderr } = await runCli(a.here, 'validate', 'x.yaml', ...MINE);
    expect([code, stderr]).toEqual([2, expect.stringContaining('did you mean period?')]);
  });

  test('can be compared with a built-in protocol', async () => {
    const vary = ['--vary', 'cluster.membership=beats,swim', '--seeds', '2', '--csv'];
    a.here.write('x.yaml', SCENARIO.replace(', period: 500ms', ''));
    const { code, stdout, stderr } = await runCli(a.here, 'compare', 'x.yaml', ...vary, ...MINE);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toMatch(/^messages of here,.*,beats,2,/m);
  });

  test('is unknown without --protocol', async () => {
    const { code, stderr } = await runCli(a.here, 'run', 'x.yaml');
    expect([code, stderr]).toEqual([2, expect.stringMatching(/^x\.yaml:3:\d+: .*heartbeat/)]);
  });
});

test('each run reloads the module and its dependencies', () => {
  a.here.write('mine.js', TRACKING_BOOTS);
  a.here.write('lives.js', BOOT_TRACKER);
  const { code, stderr } = a.here.run('run', 'x.yaml', '--seeds', '3', '--quiet', ...MINE);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
});

test("SIGINT during a custom protocol's handler exits with 130 and removes temporary files", () => {
  const { here } = a;
  here.write('mine.js', withPeriodStatement("process.kill(process.pid, 'SIGINT');"));
  here.write('short.yaml', 'duration: 60s\ncluster: { nodes: 20, membership: beats }\n');
  expect(here.run('short.yaml', '--protocol', './mine.js')).toMatchObject({
    code: 130,
    stderr: '',
  });
  expect(here.list()).toEqual(['mine.js', 'short.yaml', 'x.yaml']);
});

test.each([
  patchedProtocol('() => this.period()', 'async () => { await new Promise(() => 0); }'),
  withPeriodStatement('(async () => { await null; null.x; })();'),
])('a rejected promise causes one error message, and exit code 2: %#', (module) => {
  a.here.write('mine.js', module);
  const { code, stderr } = a.here.run('run', 'x.yaml', ...MINE);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/^.*synchronous.*\n$/)]);
});

describe('an invalid module', () => {
  test.each([
    ['null.x;', /^\.\/mine\.js: cannot be loaded: TypeError: .*null/],
    ['module.exports = 7;', /^\.\/mine\.js: a protocol must be an object$/],
    [
      patchedProtocol("name: 'beats'", "name: 'swim'"),
      /^\.\/mine\.js: name: a protocol named swim already exists$/,
    ],
    [patchedProtocol("name: 'beats'", "name: ''"), /^\.\/mine\.js: name: must start with a letter/],
    [
      patchedProtocol('here: {', 'here: { number: 224,'),
      /messages\.here\.number: ringsim numbers the messages, so remove it/,
    ],
    [
      patchedProtocol('here: {', "'store.here': {"),
      /messages\.store\.here: this prefix is reserved; remove it$/,
    ],
    [
      patchedProtocol('incarnation: fields.counter', "incarnation: 'u32'"),
      /incarnation: must be a field type/,
    ],
    [
      patchedProtocol("default: '5s'", "default: '0s'"),
      /parameters\.failTicks\.default: cannot be 0/,
    ],
    [
      patchedProtocol("default: '5s'", "default: 'soon'"),
      /parameters\.failTicks\.default: cannot be NaN/,
    ],
    [
      patchedProtocol("kind: 'time', min: 1, default: '5s'", "kind: 'age'"),
      /failTicks\.kind: must be one of/,
    ],
    [
      patchedProtocol('periodTicks: { what', 'fanOut: { what'),
      /fanOut: conflicts with the `fanOut` parameter of heartbeat, which has a different kind/,
    ],
    [patchedProtocol('create: (host', 'made: (host'), /^\.\/mine\.js: made is an unknown key/],
    [
      patchedProtocol('2 * periodTicks', 'NaN'),
      /noticeTicks: expected a number of ticks or a time such as '500ms', not NaN/,
    ],
    [
      patchedProtocol('2 * periodTicks', 'never'),
      /noticeTicks: threw ReferenceError: never is not defined/,
    ],
  ])('is rejected: %#', async (module, problem) => {
    const { code, stdout, stderr } = await askWith(module, 'run', 'x.yaml');
    expect({ code, stdout }).toEqual({
      code: 2,
      stdout: expect.stringMatching(/^(x: .*\n)?$/) as string,
    });
    expect(stderr).toMatch(new RegExp(problem.source, 'm'));
    expect(stderr.split('\n')).toHaveLength(2);
  });

  test('is rejected with advice if it is the name of a built-in protocol', async () => {
    const { code, stderr } = await runCli(a.here, 'run', 'x.yaml', '--protocol', 'swim');
    expect(code).toBe(2);
    expect(stderr).toMatch(/^--protocol: .*swim is a built-in.*`cluster: { membership: swim }`/);
  });

  test('is rejected if it is missing or a directory', async () => {
    const { code, stderr } = await runCli(a.here, 'run', 'x.yaml', '--protocol', './none.js');
    expect([code, stderr]).toEqual([2, './none.js: cannot be loaded: no such file or directory\n']);
    const folder = await runCli(a.here, 'run', 'x.yaml', '--protocol', './testcases');
    expect(folder.stderr).toBe('./testcases: cannot be loaded: is a directory, not a module\n');
  });
});

describe('a module that violates the protocol contract', () => {
  /** Title, module source, expected error, and the event that was being handled. */
  const broken: readonly (readonly [string, string, RegExp, RegExp])[] = [
    ['throws', withPeriodStatement('null.x;'), /TypeError: .* \(mine\.js:\d+:\d+\)/, /n\d started/],
    [
      'throws a value that is not an Error',
      withPeriodStatement("throw 'x';"),
      /threw x/,
      /n\d started/,
    ],
    [
      'reads the clock',
      withPeriodStatement('Date.now();'),
      /Date\.now was used .* by Beats/,
      /started/,
    ],
    [
      'calls Math.random',
      withPeriodStatement('Math.random();'),
      /Math\.random was used/,
      /started/,
    ],
    ['sets a timer', withPeriodStatement('setTimeout(() => 0);'), /setTimeout was used/, /started/],
    [
      'creates a promise',
      withPeriodStatement('Promise.resolve();'),
      /Promise\.resolve was used/,
      /started/,
    ],
    [
      'awaits',
      withPeriodStatement('(async () => await null)();'),
      /must be synchronous, but it created a promise/,
      /started/,
    ],
    [
      'is async',
      patchedProtocol('() => this.period()', 'async () => this.period()'),
      /a timer callback returned a promise/,
      /timer/,
    ],
    [
      'mutates a message it sent',
      patchedProtocol(
        'this.host.send(to, message);',
        '{ this.host.send(to, message); message.contacts.push(1); }',
      ),
      /a here message was changed after it was sent/,
      /n\d started/,
    ],
    [
      'mutates a message it received',
      patchedProtocol('this.others.set(from', 'contacts.pop(); this.others.set(from'),
      /a here message was changed after it was sent/,
      /n\d received here from n\d/,
    ],
    [
      'mutates a sent message in a later event',
      patchedProtocol(
        'this.host.send(to, message)',
        'this.host.send(to, (this.kept ??= message))',
        withPeriodStatement('this.kept?.contacts.push(9);'),
      ),
      /a here message was changed after it was sent/,
      /n\d ran its timer/,
    ],
    [
      'sends a value of the wrong type',
      patchedProtocol('(host.boot - 1) * 65536', '-1.5'),
      /here\.incarnation is -1\.5, but must be a non-negative integer \(mine\.js:\d+:\d+\)/,
      /started/,
    ],
    [
      'records an unknown event kind',
      withPeriodStatement("this.host.record({ kind: 'gone' });"),
      /kind gone is not/,
      /started/,
    ],
  ];

  test.each(broken)('%s', async (_, module, problem, handled) => {
    const { code, stderr } = await askWith(module, 'run', 'x.yaml');
    expect(code).toBe(2);
    const line = `^\\./mine\\.js: .*${problem.source}.*, in event \\d+: .*${handled.source}.*, tick \\d+\\n(    at .*mine\\.js.*\\n)*$`;
    expect(stderr).toMatch(new RegExp(line));
    // The leak guard has restored the globals.
    expect([typeof Date.now(), typeof Math.random()]).toEqual(['number', 'number']);
  });

  test('loops forever', async () => {
    a.here.write('mine.js', withPeriodStatement('for (;;);'));
    const plugins = await loadPlugins({ protocol: a.here.at('mine.js') });
    const text = new TextEncoder().encode(SCENARIO);
    const scenario = readYaml('x.yaml', text, [], plugins).scenarioFor('1');
    const application = createApplication(scenario, '1');
    limitHandlerTime(500);
    await expect(
      driveCommand(advance(application, Infinity)).finally(limitHandlerTime),
    ).rejects.toThrow(
      /mine\.js: timed out after 0\.5 s, in event \d+: n4 started, boot 1, tick 0$/,
    );
    expect(typeof Date.now()).toBe('number');
  });
});

describe('conformance', () => {
  test('prints one line per case and a verdict', async () => {
    const { code, lines } = await runCli(a.here, 'conformance', 'swim', '--seeds', '1');
    expect(code).toBe(0);
    expect(lines[0]).toBe('Conformance of swim: 36 cases, 1 seed each');
    expect(lines[1]).toBe('passed    join: late nodes join');
    const again = 'Rerun: ./Application conformance swim --seeds 1';
    expect([lines.length, lines.at(-1)]).toEqual([38, `swim passes all 36 cases. ${again}`]);
  });

  test('prints each failed case with its replay command', async () => {
    const module = patchedProtocol("kind === 'over') {", "kind === 'over') { return;");
    const args = ['conformance', '--seeds', '3..4', '--case', 'pause-long'];
    const { code, lines, replay } = await askWith(module, ...args);
    expect(code).toBe(1);
    expect(lines[1]).toMatch(
      /^failed {4}pause-long: .* \(2 of 2 runs\)\. viewsAgree: n1's view lacks n3/,
    );
    expect(replay).toBe(
      './Application conformance --protocol ./mine.js --case pause-long --seeds 3..3',
    );
    const again = await runCliCommand(a.here, replay);
    expect([again.code, again.lines[1]]).toEqual([1, expect.stringMatching(/^failed/)]);
  });

  test('reports the event in which a module violates the contract', async () => {
    const args = ['conformance', '--seeds', '1', '--case', 'join', '--json'];
    const { code, stdout } = await askWith(withPeriodStatement('null.x;'), ...args);
    expect(code).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject({
      protocol: 'beats',
      cases: [
        {
          result: 'fail',
          failing: [
            {
              seed: '1',
              unmet: [{ check: 'contract', reason: expect.stringContaining('in event') as string }],
            },
          ],
        },
      ],
    });
  });

  test.each([
    [['conformance'], 'no protocol given'],
    [['conformance', 'swin'], 'swin: unknown protocol: did you mean swim?'],
    [['conformance', 'swim', 'phi'], 'accepts only one protocol'],
    [['conformance', 'swim', '--case', 'jion'], 'unknown case "jion", did you mean join?'],
    [['conformance', 'swim', '--seeds', '0'], '--seeds'],
  ])('rejects %j', async (args, problem) => {
    const { code, stderr } = await runCli(a.here, ...args);
    expect([code, stderr]).toEqual([2, expect.stringContaining(problem)]);
  });
});
