import type { Reproducer } from '../../../../src/outputs/reproducer';
import type { FailureGroup } from '../../../../src/search/results/outcomes';
import type { SavedSearch } from '../../../../src/search/results/saved-search';
import { tempDirectoryPerTest, withoutAnnouncements } from '../../../support/cli-program';
import { patchedProtocol, withPeriodStatement } from '../../../support/custom-protocol';
import { runCli } from '../../../support/run-cli';
import { sweep } from '../../../support/trials';
import { asWritten } from '../../../support/as-written';

const a = tempDirectoryPerTest();

interface Report {
  failures: (FailureGroup & { reproducer: Reproducer })[];
}

async function search(...args: string[]) {
  const { stdout, stderr } = await runCli(a.here, 'search', '--json', ...asWritten(args));
  expect(withoutAnnouncements(stderr)).toBe('');
  return (JSON.parse(stdout) as Report).failures;
}

function writeApp(lines: readonly string[], rest = 'apps: [{ run: ./app.mjs, at: 1s }]'): void {
  a.here.write('app.mjs', lines.join('\n'));
  a.here.write(
    'app.yaml',
    `duration: 4s\ncluster: { nodes: 3, preset: production }\nexpect: [appsPass]\n${rest}`,
  );
}

/** Has other words in every run. */
const MESSAGE = 'Math.random().toString(36)';

test.each([
  ['throws', `throw new RangeError(${MESSAGE})`, 'RangeError', ''],
  ['asserts after an await', `await 0; assert.fail(${MESSAGE})`, 'AssertionError', ''],
  ['exits', 'process.exit(2)', 'exit 2', ''],
  [
    'throws to a handler that logs',
    `throw new ReferenceError(${MESSAGE})`,
    'logged',
    'console.log',
  ],
  [
    'throws to a handler that exits',
    `throw new Error(${MESSAGE})`,
    'exit 1',
    '(error) => { console.error(error); process.exit(1); }',
  ],
  [
    'repeats a value',
    `const key = ${MESSAGE}; increasing(key, 1); increasing(key, 1)`,
    'increasing',
    '',
  ],
])('each caller of a helper that %s has one group', async (_, body, code, handler) => {
  writeApp([
    "import assert from 'node:assert'; import { increasing } from 'ringsim/check';",
    `async function fail() { ${body}; }`,
    'const result = Math.random() < 0.5 ? fail()',
    '  : fail();',
    `result.catch(${handler});`,
  ]);
  const groups = await search('app.yaml', '--seeds', '6', '--no-shrink');
  expect(groups.map((group) => `${group.code} at ${group.site}`).sort()).toEqual([
    `${code} at app.mjs:2 < app.mjs:3`,
    `${code} at app.mjs:2 < app.mjs:4`,
  ]);
});

test.each([
  ["throw Error('bad')", 'catch (error) { console.error(error); process.exit(1); }'],
  ["throw Error('bad')", "catch (cause) { throw Error('wrapped', { cause }); }"],
  ['process.exitCode = 1', 'finally { setTimeout(() => {}, 5); }'],
])('`%s` keeps its line after `%s`', async (fail, handler) => {
  writeApp([`try { if (Math.random() < 0.5) ${fail};`, `else ${fail};`, `} ${handler}`]);
  const groups = await search('app.yaml', '--seeds', '6', '--no-shrink');
  expect(groups.map(({ site }) => site).sort()).toEqual(['app.mjs:1', 'app.mjs:2']);
});

test("a plug-in's crash keeps its line in a worker and while it is shrunk", () => {
  // With fewer than three nodes, another line throws the same error.
  const other = withPeriodStatement(
    'if (this.host.monotonicNow() > 3000 && this.others.size < 2) undefined.state;',
  );
  const head = 'if (silence >= options.removeTicks)';
  const source = patchedProtocol(head, `${head} undefined.state;`, other);
  const place = `beats.js:${source.split('\n').findIndex((line) => line.includes(head)) + 1}`;
  a.here.write('beats.js', source);
  a.here.write(
    'beats.yaml',
    'protocol: ./beats.js\nduration: 30s\ncluster: { nodes: 5 }\nnetwork: { latency: 10ms }\nfaults: [{ at: 5s, crash: n3 }]\nexpect: [viewsAgree]',
  );
  const { failures } = a.here
    .run('search', 'beats.yaml', '--seeds', '4', '--jobs', '2', '--json')
    .json() as Report;
  expect(failures).toMatchObject([{ code: 'TypeError', runs: 4 }]);
  expect(failures[0]!.site).toMatch(new RegExp(`^${place} < beats`));
  expect(failures[0]!.reproducer.cause.join()).toContain(place);
});

describe('a failure that needs one of two faults', () => {
  /** The pause delays the timer. Without it, line 3 fails. */
  async function shrink(early: string, late: string) {
    writeApp(
      [
        "import { always } from 'ringsim/check'; const start = Date.now();",
        'await new Promise((resolve) => setTimeout(resolve, 500));',
        `if (Date.now() - start < 600) ${early};`,
        late,
      ],
      `apps: [{ run: ./app.mjs, at: 1s }]
faults: [{ at: 1234ms, pause: c1 }, { at: 2345ms, resume: c1 }, { at: 1100ms, crash: n1 }]`,
    );
    const { reproducer } = (await search('app.yaml', '--seeds', '1'))[0]!;
    expect(reproducer.scenario).toContain('pause');
    expect(reproducer.scenario).not.toContain('crash');
    return reproducer;
  }

  test('shrinks to the same scenario however its messages are worded', async () => {
    const distinct = await shrink("throw Error('early')", "throw Error('late')");
    expect(distinct.cause.join(' ')).toContain('Error: late');
    for (const message of sweep(["'bad'"], ['Date.now().toString(36)'])) {
      const { scenario } = await shrink("throw Error('bad')", `throw Error(${message})`);
      expect(scenario).toBe(distinct.scenario);
    }
  });

  test('stays the first problem, although a smaller scenario has it second', async () => {
    const { cause, isMinimal } = await shrink("always(false, 'early')", "always(false, 'late')");
    expect(cause.find((line) => line.includes('always('))).toContain('always(late)');
    expect(isMinimal).toBe(true);
  });
});

test('shards of format versions 1, 2 and 3 merge, and an old failure still shrinks', async () => {
  writeApp(["throw Error('bad')"]);
  const reason = '… threw … at … (app.mjs:…)';
  for (const version of [1, 2, 3]) {
    const file = `${version}.json`;
    await search(
      'app.yaml',
      '--seeds',
      '3',
      '--no-shrink',
      '--shard',
      `${version}/3`,
      '--out',
      file,
    );
    if (version === 3) continue;
    const saved = JSON.parse(a.here.read(file)) as SavedSearch;
    const failures = [{ check: 'appsPass', reason, runs: 1, seed: version }];
    const found = { ...(version === 2 && saved.found), runs: 1, unknown: 0, goals: [], failures };
    a.here.write(file, JSON.stringify({ ...saved, version, found }));
  }
  expect(await search('--merge', '3.json', '1.json', '2.json')).toMatchObject([
    { code: 'unclassified', reason, runs: 2, seed: 1, reproducer: { isMinimal: true } },
    { code: 'Error', site: 'app.mjs:1', runs: 1, seed: 3 },
  ]);
});
