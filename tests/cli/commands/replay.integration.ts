import { rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { RUN_VERSION } from '../../../src/history/run';
import type { SavedRun } from '../../../src/history/saved-run';
import { runCli } from '../../support/run-cli';
import { type TempDirectory, tempDirectoryPerTest, LOGS } from '../../support/cli-program';
import { savedRunPerTest } from '../support/saved-run-fixture';

const a = tempDirectoryPerTest();

type Mutable<T> = { -readonly [K in keyof T]: Mutable<T[K]> };

const WRONG = '0123456789abcdef';

function edit(here: TempDirectory, change: (run: Mutable<SavedRun>) => void): void {
  const run = JSON.parse(here.read('kept', 'run.json')) as Mutable<SavedRun>;
  change(run);
  here.write('kept/run.json', JSON.stringify(run));
}

const SAVED_FILES = [...LOGS, 'events.ndjson', 'run.json'].sort();

describe('a saved .conf run', () => {
  savedRunPerTest(a, 'testcases/read.conf', '--level', 'messages', '--seed', '7');

  test('replays identically', async () => {
    const { code, firstLine, lastLine } = await runCli(a.here, 'replay', 'kept');
    expect(firstLine).toBe('Replaying kept/run.json: read: 10 nodes, membership and store, seed 7');
    expect(lastLine).toBe(
      'The replay is identical to the saved run. Rerun: ./Application replay kept',
    );
    expect(code).toBe(0);
    expect(a.here.list('kept')).toEqual(SAVED_FILES);
  });

  test('exits with 4 if it diverges, and reports the checkpoint and the event', async () => {
    const { here } = a;
    const lines = here.read('kept', 'events.ndjson').split('\n');
    expect(lines[3000]).toContain('"id":3000,');
    lines[3000] = lines[3000]!.replace(/"node":"n\d+"/, '"node":"n77"');
    here.write('kept/events.ndjson', lines.join('\n'));
    edit(here, (run) => {
      run.fingerprint = WRONG;
      for (const point of run.checkPoints.slice(2)) {
        point.fingerprint = WRONG;
      }
    });
    const { code, stdout, lastLine } = await runCli(here, 'replay', 'kept');
    expect(code).toBe(4);
    expect(stdout).toMatch(
      /First differing checkpoint: event 3072 \(tick \d+\)\. Last matching checkpoint: event 2048/,
    );
    expect(stdout).toMatch(/ {2}before: .*n77.*\(event 3000\)\n {2}now: {4}.*\(event 3000\)\n/);
    expect(lastLine).toMatch(
      /^The replay diverged from the saved run\. This is a bug in ringsim\. Rerun:/,
    );
  });

  test('that diverges in a newer version is reported, and explained from its saved events', async () => {
    const { here } = a;
    edit(here, (run) => {
      run.ringsim = '0.1.0';
      run.fingerprint = WRONG;
    });
    const { code, lastLine } = await runCli(here, 'replay', 'kept');
    expect(lastLine).toMatch(
      /^This version of ringsim \(\d+\.\d+\.\d+\) does not reproduce the saved run\. Rerun: /,
    );
    expect(code).toBe(4);
    const { stdout } = await runCli(here, 'explain', 'kept', '--event', '12312');
    expect(stdout.replace(/\s+/g, ' ')).toContain('the explanation uses only the saved events.');
    expect(stdout).toMatch(/Causal chain, latest first:\n {2}tick \d+ +event 12312 /);
    const check = await runCli(here, 'explain', 'kept', '--check', 'failedRemoved');
    expect(check.stdout).toMatch(/\nfailedRemoved: \w+: /);
    expect((await runCli(here, 'explain', 'kept', '--check', 'x')).code).toBe(2);
  });

  test('with an edited fault plan is reported as edited, not as diverging', async () => {
    const { here } = a;
    edit(here, ({ plan }) => {
      const { faults } = plan;
      faults.splice(
        faults.findIndex(({ id }) => id === 'T3 secondary'),
        1,
      );
      faults[0]!.at += 1;
    });
    const { code, stdout, lastLine } = await runCli(here, 'replay', 'kept');
    expect(code).toBe(0);
    expect(stdout).toContain(
      'The fault plan was edited in 2 steps: T3 secondary removed; T2 tertiary changed.\n',
    );
    expect(stdout).toContain('No check results changed.\n');
    expect(lastLine).toMatch(
      /^The saved run was edited, so its fingerprint changed from [0-9a-f]{16} to [0-9a-f]{16}\./,
    );
  });

  test('with an edited seed is reported as edited, with the checks that changed', async () => {
    edit(a.here, (run) => {
      run.seed = '8';
      run.verdicts[0]!.verdict = 'fail';
    });
    const { code, stdout } = await runCli(a.here, 'replay', 'kept');
    expect(code).toBe(0);
    expect(stdout).toContain('The seed or the scenario was edited after the run was saved.\n');
    expect(stdout).toContain('viewsAgree: passed (previously failed): ');
  });

  test.each([
    ['{', /^kept\/run\.json: invalid JSON: /],
    [
      `{"format":"ringsim run","version":${RUN_VERSION + 1}}`,
      new RegExp(
        `version ${RUN_VERSION + 1} of .* is too new .* uses version ${RUN_VERSION}; upgrade ringsim$`,
      ),
    ],
    ['{"format":"x","version":1}', /^kept\/run\.json: expected the format "ringsim run"$/],
    [
      `{"format":"ringsim run","version":${RUN_VERSION}}`,
      /^kept\/run\.json: run\.ringsim: is missing: expected a string$/,
    ],
  ])('is rejected in one line if run.json is %j', async (text, expected) => {
    a.here.write('kept/run.json', text);
    for (const command of ['replay', 'explain']) {
      const flags = command === 'explain' ? ['--event', '1'] : [];
      const { code, stdout, stderr } = await runCli(a.here, command, 'kept', ...flags);
      expect(stderr.trimEnd()).toMatch(expected);
      expect(stderr).toMatch(/^[^\n]+\n$/);
      expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
    }
  });

  test('is rejected if a field is invalid, or if the path is not a readable run file', async () => {
    const { here } = a;
    edit(here, ({ plan }) => {
      (plan.faults[0] as unknown as Record<string, unknown>)['crash'] = { nodes: ['n1'] };
    });
    expect((await runCli(here, 'replay', 'kept')).stderr).toMatch(
      /^kept\/run\.json: run\.plan\.faults\[0\]\.crash\.nodes\[0\]: cannot be "n1": expected an integer/,
    );
    expect((await runCli(here, 'replay', '/dev/zero')).stderr).toBe('/dev/zero: not a file\n');
    expect((await runCli(here, 'replay', 'testcases/read.conf')).stderr).toBe(
      'testcases/read.conf: not a saved run: pass a directory written by "run --save", or its run.json\n',
    );
    expect((await runCli(here, 'kept')).stderr).toBe(
      'kept: this path is a saved run, not a scenario; pass it to the replay or explain command\n',
    );
    writeFileSync(here.at('big.json'), Buffer.alloc((32 << 20) + 1, ' '));
    expect((await runCli(here, 'replay', 'big.json')).stderr).toBe(
      'big.json: the file exceeds the size limit of 33554432 bytes for a saved run\n',
    );
    symlinkSync('/nowhere', here.at('dangling'));
    expect((await runCli(here, 'replay', 'dangling')).stderr).toMatch(
      /^dangling: cannot be read: /,
    );
  });

  test('with damaged events exits with 4, and reports the file and line', async () => {
    const { here } = a;
    edit(here, (run) => (run.fingerprint = WRONG));
    const lines = here.read('kept', 'events.ndjson').split('\n');
    here.write('kept/events.ndjson', [...lines.slice(0, 9), '{"kind":"sent"}'].join('\n'));
    const { code, stdout, stderr } = await runCli(here, 'replay', 'kept');
    expect(stdout).toContain(
      'events.ndjson is damaged (' +
        'kept/events.ndjson:10: expected an event or the footer with the event counts). All events before the damage match the replay.\n',
    );
    expect({ code, stderr }).toEqual({ code: 4, stderr: '' });
  });
});

/** Four nodes; n4 crashes and restarts. */
const TIMED = `
name: timed
duration: 3s
cluster: { nodes: 4 }
faults:
  - { at: 500ms, crash: n4 }
  - { at: 1s, start: n4 }
expect: [{ viewsAgree: { within: 1s } }]
`;

async function saveRun(...flags: string[]): Promise<void> {
  a.here.write('t.yaml', TIMED);
  const { code, stderr } = await runCli(a.here, 'run', 't.yaml', '--save', 'kept', ...flags);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
}

describe('a diverging replay exits with 4, whatever the state of the events file', () => {
  const replayed = async () => {
    edit(a.here, (run) => (run.fingerprint = WRONG));
    const { code, stdout, stderr, lastLine } = await runCli(a.here, 'replay', 'kept');
    expect({ code, stderr }).toEqual({ code: 4, stderr: '' });
    expect(lastLine).toMatch(
      /^The replay diverged from the saved run\. This is a bug in ringsim\. Rerun: /,
    );
    return stdout;
  };
  const lines = () => a.here.read('kept', 'events.ndjson').split('\n');
  const write = (...all: string[]) => a.here.write('kept/events.ndjson', all.join('\n'));

  test('missing', async () => {
    await saveRun();
    rmSync(a.here.at('kept', 'events.ndjson'));
    expect(await replayed()).toContain(
      'Cannot find the first event that differs: ' +
        'kept/events.ndjson: cannot be read: no such file or directory\n',
    );
  });

  test('in an unknown format', async () => {
    await saveRun();
    write('{"format":"x"}', '');
    expect(await replayed()).toContain(
      'Cannot find the first event that differs: kept/events.ndjson:1: expected the format "ringsim events"\n',
    );
  });

  test('truncated between lines or within a line', async () => {
    await saveRun();
    const all = lines();
    write(...all.slice(0, 20), '');
    const stdout = await replayed();
    expect(stdout).toContain(
      'events.ndjson is truncated. The events that it contains match the replay.\n',
    );
    expect(stdout).not.toContain('All events in events.ndjson match');
    write(...all.slice(0, 20), all[20]!.slice(0, 9));
    expect(await replayed()).toContain(
      'events.ndjson is damaged (' +
        'kept/events.ndjson:21: invalid JSON). All events before the damage match the replay.\n',
    );
  });

  test.each<[string, (text: string) => Buffer]>([
    ['CRLF line endings', (text) => Buffer.from(text.replaceAll('\n', '\r\n'))],
    ['UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ])('converted to %s', async (_, save) => {
    await saveRun();
    a.here.write('kept/events.ndjson', save(lines().join('\n')));
    expect(await replayed()).toContain('All events in events.ndjson match');
  });

  test('not UTF-8', async () => {
    await saveRun();
    const [header = '', ...rest] = lines();
    const text = [header.replace('timed', 'caf\u00e9'), ...rest].join('\n');
    a.here.write('kept/events.ndjson', Buffer.from(text, 'latin1'));
    expect(await replayed()).toContain('kept/events.ndjson:1: not UTF-8 text\n');
  });

  test('damaged after the first differing event, which is still reported', async () => {
    await saveRun();
    const all = lines();
    write(...all.slice(0, 20), all[20]!.replace(/"time":\d+/, '"time":77'), '{');
    expect(await replayed()).toContain('First differing event (detail level: outcomes):\n');
  });

  test('complete and matching: suggests a higher level', async () => {
    await saveRun();
    expect(await replayed()).toContain(
      'All events in events.ndjson match the replay. To compare in more detail, save the run with --level messages.\n',
    );
  });

  test('complete and matching at the highest level: suggests nothing', async () => {
    await saveRun('--level', 'messages');
    expect(await replayed()).toContain('All events in events.ndjson match the replay.\n');
  });

  test('limited by --max-log: reports the number of omitted events', async () => {
    await saveRun('--max-log', '10');
    expect(await replayed()).toMatch(
      /All events in events\.ndjson match the replay\. \d+ more events were not saved because of the --max-log limit\.\n/,
    );
  });
});

test('checkpoints of a YAML scenario are printed with times in ms or s', async () => {
  a.here.write('t.yaml', TIMED.replace('3s', '200s'));
  await runCli(a.here, 'run', 't.yaml', '--save', 'kept');
  edit(a.here, (run) => {
    run.fingerprint = WRONG;
    run.checkPoints[1]!.fingerprint = WRONG;
  });
  expect((await runCli(a.here, 'replay', 'kept')).stdout).toMatch(
    /First differing checkpoint: event \d+ \([\d.]+ m?s\)\. Last matching checkpoint: event \d+ \([\d.]+ m?s\)\.\n/,
  );
});

test("after an edit, each changed check is reported once, with the scenario's parameters", async () => {
  const { here } = a;
  here.write(
    't.yaml',
    `${TIMED.replace(/expect.*/, '')}expect: [{ viewsAgree: { within: 3s } }]\n`,
  );
  await runCli(here, 'run', 't.yaml', '--save', 'kept');
  edit(here, ({ plan, verdicts, expected }) => {
    plan.faults = plan.faults.slice(0, 1);
    for (const verdict of verdicts) verdict.verdict = 'pass';
    for (const { verdict } of expected) verdict.verdict = 'fail';
  });
  const { stdout, code } = await runCli(here, 'replay', 'kept');
  expect(stdout.match(/^\w+: \w+ \(previously \w+\)/gm)).toEqual([
    'failedRemoved: undecided (previously passed)',
    'viewsAgree: undecided (previously failed)',
  ]);
  expect(code).toBe(0);
});

test('a step can be added to the saved fault plan', async () => {
  await saveRun();
  edit(a.here, ({ plan }) => {
    plan.faults.push({ id: 'mine', at: 2000, crash: { nodes: [2] } } as never);
  });
  const { stdout, stderr, code } = await runCli(a.here, 'replay', 'kept');
  expect(stderr).toBe('');
  expect(stdout).toContain('The fault plan was edited in 1 step: mine added.\n');
  expect(code).toBe(0);
});
