import assert from 'node:assert';
import { readFileSync } from 'node:fs';
import { RAFT_BUGS, raftWith } from '../../../bench/search/protocols/raft-bugs';
import { LinearizableCheck } from '../../../src/analysis/checks/store/linearizable';
import { reportProblem } from '../../../src/history/verdict';
import '../../../src/jest';
import {
  cluster,
  loadScenario,
  membershipProtocol,
  type Run,
  runScenario,
} from '../../../src/index';
import { searchScenario } from '../../../src/api/search/search-scenario';
import { generateScenario } from '../../../src/search/generate/generate-scenario';
import { readSearch } from '../../../src/search/results/saved-search';
import { ROOT, tempDirectoryPerTest } from '../../support/cli-program';
import { BEATS_EXAMPLE } from '../../support/examples';
import { runCli, runCliCommand } from '../../support/run-cli';
import { sweep } from '../../support/trials';
import { scenarioOf } from '../../support/yaml-files';
import { pinnedScenarioOf } from '../../support/pinned-settings';
import { clusterInTicks } from '../../support/cluster-in-ticks';

const a = tempDirectoryPerTest();
const THREE = 'duration: 40s\ncluster: { nodes: 3 }\n';
const CRASH = `${THREE}faults: [{ at: 5s, crash: n3 }]\n`;
const STORE = 'duration: 5s\ncluster: { nodes: 3, replication: { r: 3, w: 3 } }\n';
const PARTITIONS = { seeds: 20, faults: ['partition'] } as const;

/** Returns the error of a search or, after "passed", what it printed. */
function reportOf(...[scenario, options, assertion]: Parameters<typeof searchScenario>): string {
  const info = jest.spyOn(console, 'info').mockImplementation();
  process.chdir(a.here.path);
  try {
    searchScenario(scenario, { faults: false, ...options }, assertion);
    return ['passed', ...info.mock.calls.map(String)].join(' ');
  } catch (error) {
    return (error as Error).message;
  } finally {
    process.chdir(ROOT);
    info.mockRestore();
  }
}

const savedIn = (report: string) => loadScenario(a.here.at(/shrunk\/\S+yaml/.exec(report)![0]));
const removals = (run: Run) => run.events.where({ kind: 'removed' });

describe('an assertion', () => {
  test('runs once for each seed, with the requested events', () => {
    const seeds: string[] = [];
    const report = reportOf(scenarioOf(THREE), { seeds: 3, events: 'messages' }, (run) => {
      if (run.events.where({ kind: 'sent' }).length > 0) seeds.push(run.seed);
    });
    expect([report, seeds]).toEqual([
      'passed x: built-in protocol heartbeat, no store, 3 nodes',
      ['1', '2', '3'],
    ]);
  });

  test('gets the settings, workload and duration as written', () => {
    const written = { ...loadScenario(`${ROOT}/testcases/production.yaml`), expect: [] };
    for (let seed = 1; seed <= 40; seed++) {
      const generated = generateScenario(written, String(seed), { isFixed: true });
      expect({ ...generated, faults: [] }).toEqual({ ...written, faults: [] });
      expect(generated.faults.filter((step) => 'burst' in step)).toEqual([]);
    }
    const converging = scenarioOf(
      `${STORE}workload: { clients: 1, ratePerClient: 5/s }\nexpect: [viewsAgree]`,
    );
    const report = reportOf(converging, { seeds: 3, faults: true }, (run) => {
      expect(run.scenario.workload).toEqual(converging.workload);
    });
    expect(report).toMatch(/^passed x: .*\nTested with: .*\nChecked: viewsAgree,/s);
  });

  test('fails with its own message, a minimal scenario and the events', () => {
    const report = reportOf(clusterInTicks({ nodes: 3, durationTicks: 200 }), PARTITIONS, (run) => {
      expect(removals(run)).toHaveLength(0);
    });
    expect(report).toMatch(/Expected length.*Minimal scenario.*Replay: RINGSIM_SEED=/s);
    const shrunk = savedIn(report);
    expect(shrunk.faults).toHaveLength(1);
    const { id, node, member } = removals(runScenario(shrunk))[0]!;
    expect(report).toContain(`(event ${id}), ${node} removed ${member}`);
  });

  test('does not shrink to the failure of another assertion', () => {
    const report = reportOf(scenarioOf(THREE), PARTITIONS, (run) => {
      assert(run.scenario.faults.length === 0, 'some faults');
      assert.fail('no faults');
    });
    expect(report).toMatch(/^some faults.*Minimal/s);
  });

  test('keeps the operations that it is about, and loses the other steps', () => {
    const scenario = scenarioOf(`${STORE}workload:
  operations:
    - { at: 2s, operation: put, key: other, value: x, coordinator: n1 }
    - { at: 2s, operation: put, key: k, value: x, coordinator: n1 }
    - { at: 3123ms, operation: read, key: k, coordinator: n1 }
faults: [{ at: 1s, pause: { nodes: n2, for: 10ms } }, { at: 3s, crash: n3 }]`);
    const report = reportOf(scenario, { seeds: 1 }, ({ operations }) =>
      operations.some(({ operation, outcome }) => operation === 'read' && outcome === 'ok'),
    );
    expect(savedIn(report)).toMatchObject({
      durationTicks: 5000,
      faults: [{ crash: { nodes: [3] } }],
      workload: { operations: [{ key: 'k' }, { at: 3123 }] },
    });
  });

  test('keeps the step that it is about', () => {
    const report = reportOf(scenarioOf(CRASH), { seeds: 1 }, (run) => removals(run).length === 5);
    expect(savedIn(report).faults).toHaveLength(1);
  });

  test.each(['a node crashed', new Error('a node crashed')])('fails by returning %p', (value) => {
    const report = reportOf(scenarioOf(CRASH), { seeds: 1 }, () => value);
    expect(savedIn(report).expect).toMatchObject([
      { message: 'a node crashed', source: expect.stringMatching(/^search-scenario/) as string },
    ]);
  });

  test.each(sweep(['stale-append-truncates'], ['figure8']))(
    'leaves a plug-in the runs that find %s',
    (bug) => {
      a.here.write('broken.ts', raftWith(RAFT_BUGS[bug]!));
      const example = readFileSync(`${ROOT}/examples/raft.yaml`, 'utf8');
      a.here.write('raft.yaml', `store: ./broken.ts\n${example}`);
      const scenario = loadScenario(a.here.at('raft.yaml'));
      const options = { seeds: 100, faults: true, shrink: false };
      const report = reportOf(scenario, options, (run) => {
        expect(run.scenario.workload).toEqual(scenario.workload);
      });
      expect(report).toContain('invariants: failed');
      expect(report).toBe(reportOf(scenario, options));
    },
  );

  test.each<[string, (seen: number) => unknown, string[]]>([
    ['a count', (seen) => seen === 0 || `${seen} removals`, ['24']],
    ['a flag', (seen) => seen === 0, ['24']],
    ['a flag after a pass', (seen) => seen === 0, ['1', '24']],
  ])('that keeps %s is reported with the unshrunk run', (_, judge, seeds) => {
    let seen = 0;
    const scenario = cluster({ duration: '60s', nodes: 3 });
    const report = reportOf(scenario, { ...PARTITIONS, seeds }, (run) =>
      judge((seen += removals(run).length)),
    );
    expect(report).toMatch(/Not shrunk.*Original scenario/s);
    expect(removals(runScenario(savedIn(report)))).not.toHaveLength(0);
  });

  test('that fails without faults loses them all', () => {
    const report = reportOf(scenarioOf(THREE), PARTITIONS, (run) => run.now === 0);
    expect(savedIn(report).faults).toEqual([]);
  });

  test('also reports its original message', () => {
    const report = reportOf(scenarioOf(THREE), PARTITIONS, ({ scenario: { faults } }) =>
      faults.length === 0 ? true : `${faults.length} faults`,
    );
    expect(report).toMatch(/^1 faults.*Before shrinking: \d+ faults/s);
  });

  test.each<[string, (run: Run) => unknown]>([
    ['a second filter', (run) => removals(run).filter(({ node }) => node === 'n2').length === 0],
    [
      'an earlier query',
      (run) => {
        const own = run.events.where({ kind: 'removed', node: 'n2' });
        return removals(run).length > 0 && own.length === 0;
      },
    ],
    ['every', (run) => removals(run).every(({ node }) => node !== 'n2')],
    ['some', (run) => !run.events.some(({ kind, node }) => kind === 'removed' && node === 'n2')],
    [
      'a loop',
      (run) => {
        for (const { node } of removals(run)) assert.notEqual(node, 'n2');
      },
    ],
  ])('saves the event that it selected with %s', (_, assertion) => {
    const saved = savedIn(reportOf(scenarioOf(CRASH), { seeds: 1 }, assertion));
    const { id } = removals(runScenario(saved)).find(({ node }) => node === 'n2')!;
    expect(saved.expect).toMatchObject([{ events: [id] }]);
  });

  test('continues after a matcher that has nothing to check', () => {
    const report = (result: boolean) =>
      reportOf(scenarioOf(THREE), { seeds: 2 }, (run) => {
        expect(run).failedRemoved();
        return result;
      });
    expect(report(false)).toMatch(/^The assertion returned false/);
    expect(report(true)).toContain('failedRemoved: undecided');
  });

  test('gets a longer run for a matcher that a late fault left undecided', () => {
    const scenario = scenarioOf('duration: 9s\ncluster: { nodes: 3 }');
    const report = (within: '10s' | '40s') =>
      reportOf(scenario, { seeds: 8, faults: ['crash'], shrink: false }, (run) => {
        expect(run).failedRemoved({ within });
      });
    expect(report('40s')).toMatch(/^passed/);
    expect(report('10s')).toContain('failedRemoved: failed');
  });

  test.each([
    [() => Promise.reject(new Error('late')), 'must not be async'],
    ['viewsAgree', 'must be a function'],
  ])('%p is rejected', (assertion, message) => {
    expect(reportOf(scenarioOf(THREE), { seeds: 1 }, assertion as never)).toContain(message);
  });
});

describe('a check that the search adds', () => {
  const protocol = membershipProtocol({
    name: 'deaf',
    messages: { ping: {} },
    noticeTicks: () => 1000,
    create: () => ({ onMessage: () => undefined }),
  });
  const deaf = (more = {}) => cluster({ duration: '10s', nodes: 3, ...more }, { protocol });
  const options = { seeds: 2, faults: true, shrink: false };

  test('also fails a search with an assertion', () => {
    expect(reportOf(deaf(), options, () => true)).toContain('viewsAgree: failed');
  });

  test('is turned off by `skipChecks`, unless it is listed', () => {
    const skipChecks = ['viewsAgree', 'failedRemoved'];
    expect(reportOf(deaf({ skipChecks }), options, () => true)).toMatch(/^passed/);
    const listed = deaf({ skipChecks, expect: ['viewsAgree'] });
    expect(reportOf(listed, options)).toContain('viewsAgree: failed');
    expect(() => deaf({ skipChecks: ['viewAgree'] })).toThrow(/did you mean.*viewsAgree/);
  });

  test('can be turned off if only some runs have it', () => {
    const skipChecks = ['healthyQuorumServes'] as const;
    const scenario = cluster({ duration: '10s', nodes: 3, preset: 'production', skipChecks });
    const checks = runScenario(scenario, { faults: true }).scenario.expect.map(
      ({ check }) => check,
    );
    expect(checks.filter((check) => check.startsWith('healthy'))).toEqual([
      'healthyQuorumStaysFast',
    ]);
  });
});

describe('a listed check', () => {
  test.each([
    'expect: [{ detectionTime: { all: 1ms } }]',
    'expect: [{ failedRemoved: { within: 1ms } }]',
    'expectFailure: [noFalseRemovals]',
  ])('fails despite generated faults: %s', async (checks) => {
    const scenario = scenarioOf(CRASH + checks);
    const report = reportOf(scenario, { seeds: 1, faults: true, shrink: false });
    expect(report).toContain('seed 1 without generated faults');
    expect(runScenario(scenario, { faults: true }).expected.at(-1)!.result).toBe('fail');
    a.here.write('x.yaml', CRASH + checks);
    const flags = ['--faults', '--seeds', '1', '--no-shrink', '--out', 'x.json'];
    expect((await runCli(a.here, 'search', 'x.yaml', ...flags)).code).toBe(1);
    const { stdout } = await runCli(a.here, 'search', '--merge', 'x.json', '--no-shrink');
    expect((await runCliCommand(a.here, /Replay: (.*)/.exec(stdout)![1]!)).code).toBe(1);
    expect((await runCli(a.here, 'run', 'x.yaml', '--faults')).stderr).toContain(
      'omits or relaxes',
    );
  });

  test('is named if only the scenario as written can evaluate it', () => {
    const scenario = scenarioOf(`duration: 14s
cluster: { nodes: 3, preset: production, replication: { atomic: false } }
workload: { clients: 1, ratePerClient: 2/s, from: 11s }
expect: [{ healthyQuorumServes: { underFaults: false } }]`);
    expect(reportOf(scenario, { seeds: 1, faults: ['loss'] })).toMatch(
      /^passed.*without generated faults:\s+healthyQuorumServes/s,
    );
  });

  test('is undecided if nothing tests its deadline', () => {
    const report = (check: string) =>
      reportOf(scenarioOf(`${THREE}expect: [${check}]`), { seeds: 1, faults: true });
    expect(report('{ failedRemoved: { within: 1ms } }')).toContain('failedRemoved: undecided');
    expect(report('failedRemoved')).toMatch(/^passed.*Undecided on the scenario as written/s);
  });

  test('of writes is undecided if there are only reads', () => {
    const scenario = scenarioOf(`${STORE}expect: [acknowledgedWritesSurvive]
workload: { operations: [{ at: 2s, operation: read, key: k }] }`);
    expect(reportOf(scenario, { seeds: 1 })).toContain('undecided');
  });
});

describe('a check that is exempt from generated faults', () => {
  const search = (checks: string, ...flags: string[]) => {
    a.here.write('x.yaml', `duration: 60s\ncluster: { nodes: 3 }\nexpect: [${checks}]`);
    const seeds = ['--seeds', '22..24', '--jobs', '1'];
    return runCli(a.here, 'search', 'x.yaml', '--fault-kinds', 'partition', ...seeds, ...flags);
  };

  test('is reported if it breaks, also by a saved search', async () => {
    const first = await search('noFalseRemovals, viewsAgree', '--out', 'saved');
    for (const { code, stdout, lastLine } of [
      first,
      await runCli(a.here, 'search', '--merge', 'saved'),
    ]) {
      expect(stdout).toMatch(/noFalseRemovals broke.* 1 of 3 runs.*seed:\s+24/s);
      expect([code, lastLine]).toEqual([0, expect.stringContaining('noFalseRemovals broke in 1')]);
    }
  });

  test.each(['noFalseRemovals', '{ noFalseRemovals: { underFaults: true } }, viewsAgree'])(
    'fails the search and its replay: %s',
    async (checks) => {
      const { code, stdout } = await search(checks);
      expect([code, stdout]).toEqual([1, expect.stringContaining('Minimal scenario')]);
      expect((await runCliCommand(a.here, /Replay: (.*)/.exec(stdout)![1]!)).code).toBe(1);
    },
  );

  describe('tells a wrong failure detector from a correct one', () => {
    const searchProtocol = (source: string, crash: string, more = '') => {
      a.here.write('mine.js', source);
      const lines = `faults: [{ at: 20s, crash: ${crash} }]\nexpect: [failedRemoved, noFalseRemovals]\n${more}`;
      a.here.write('x.yaml', `duration: 60s\nprotocol: ./mine.js\ncluster: { nodes: 5 }\n${lines}`);
      return runCli(a.here, 'search', 'x.yaml', '--faults', '--seeds', '12', '--jobs', '1');
    };

    test.each(['n3', '{ random: 1 }'])(
      'whose nodes also leave, beside crash: %s',
      async (crash) => {
        const { lastLine } = await searchProtocol(BEATS_EXAMPLE, crash);
        expect(lastLine).toContain('All 12 runs met the expectations');
        expect(lastLine).toMatch(/Faults: .*membership/);
      },
    );

    test('and names the kinds with which it fails', async () => {
      const source = BEATS_EXAMPLE.replaceAll('monotonic', 'wall');
      // Gentle runs would fail the search first.
      const { stdout } = await searchProtocol(source, 'n3', 'skipChecks: [noFalseRemovals]');
      const [, seed, kinds] = /broke under.*?seed:\s+(\d+).*?--fault-kinds\s+(\S+)\)/s.exec(
        stdout,
      )!;
      const required = '{ noFalseRemovals: { underFaults: true } }';
      a.here.write('x.yaml', a.here.read('x.yaml').replace('noFalseRemovals', required));
      const flags = ['--fault-kinds', kinds!, '--seeds', `${seed!}..${seed!}`, '--no-shrink'];
      const again = await runCli(a.here, 'search', 'x.yaml', ...flags);
      expect([again.code, again.stdout]).toEqual([
        1,
        expect.stringContaining('noFalseRemovals, in'),
      ]);
    });
  });

  test('is only reported with underFaults: false', async () => {
    const { code, lastLine } = await search('{ noFalseRemovals: { underFaults: false } }');
    expect([code, lastLine]).toEqual([0, expect.stringContaining('broke in 1')]);
  });

  test('is what toMeetExpectations checks if there is no other', () => {
    const scenario = cluster({ duration: '60s', nodes: 3, expect: ['noFalseRemovals'] });
    const report = reportOf(scenario, { ...PARTITIONS, seeds: ['24'] }, (run) => {
      expect(run).toMeetExpectations();
    });
    expect(savedIn(report).expect).toEqual([{ check: 'noFalseRemovals' }]);
  });
});

describe('a seed with nothing to check', () => {
  const READS = 'workload: { clients: 2, ratePerClient: 50/s, keys: 1 }\n';
  const report = (...texts: string[]) =>
    reportOf(({ seed }) => scenarioOf(STORE + texts[Number(seed) - 1]!), { seeds: texts.length });

  test('is excused if another seed decided the check', () => {
    const listed = 'expect: [linearizable]';
    expect(report(listed, READS + listed)).toMatch(/^passed.*excused in 1 of 2 runs/s);
  });

  test('hides neither a check that no seed decided, nor an exhausted budget', () => {
    const both = 'expect: [linearizable, failedRemoved]';
    expect(report(both, READS + both)).toContain('failedRemoved: undecided');
    const starved = `${READS}expect: [failedRemoved, { linearizable: { budget: 1 } }]`;
    expect(report(starved, `${READS}expect: [linearizable]`)).toContain('linearizable: undecided');
  });
});

test('shrinking keeps a plug-in, although the built-in protocol fails too', () => {
  const protocol = membershipProtocol({
    name: 'forgetful',
    messages: {},
    noticeTicks: () => 1000,
    create(host, { nodes }) {
      for (const node of nodes) if (node !== host.self) host.updateView(node, 'alive');
      return { onMessage: () => undefined };
    },
  });
  const scenario = cluster(
    { duration: '9s', nodes: 2, expect: [{ detectionTime: { all: '1s' } }] },
    { protocol },
  );
  const report = reportOf(scenario.at('5s').crash('n2'), { seeds: 1 });
  expect(a.here.read(/shrunk\/\S+yaml/.exec(report)![0])).toContain('protocol: forgetful');
});

describe('the search of a plug-in', () => {
  const reportWith = (holds: () => boolean) => {
    const protocol = membershipProtocol({
      name: 'greeter',
      ownsNode: true,
      messages: { hello: { fields: {} }, goodbye: { fields: {} } },
      create(host) {
        host.send(1, { kind: 'hello' });
        return { onMessage: () => undefined, inspect: () => ({}) };
      },
      invariants: { holds },
    });
    const scenario = cluster({ duration: '2s', nodes: 2 }, { protocol });
    return reportOf(scenario, { seeds: 2, faults: true, shrink: false });
  };

  test('says what it checked, and not how much it explored', () => {
    expect(reportWith(() => true)).toMatch(/^passed(?!.*schedule).*\nChecked: invariants$/s);
  });

  test("keeps the lines of an invariant's exception, without their colors", () => {
    expect(reportWith(() => assert.fail('one\n\x1b[32mtwo\x1b[39m'))).toContain('one\ntwo\n');
  });
});

test('an added check that runs out of budget leaves the search undecided', () => {
  const verdict = jest
    .spyOn(LinearizableCheck.prototype, 'verdict')
    .mockReturnValue(reportProblem('linearizable', 'unknown', 'outOfBudget', 'no budget'));
  const scenario = scenarioOf('duration: 4s\ncluster: { nodes: 3, preset: production }');
  const report = reportOf(scenario, { seeds: 1, faults: ['loss'] });
  verdict.mockRestore();
  expect(report).toContain('linearizable: undecided');
});

test("runScenario is undecided if a schedule's step has no effect", () => {
  const steps = 'schedule: { steps: [{ at: 1ms, deliver: vote, from: n1, to: n2 }] }';
  a.here.write('x.yaml', `store: ${ROOT}/examples/raft-store.ts\n${STORE}${steps}`);
  const scenario = loadScenario(a.here.at('x.yaml'));
  expect(() => runScenario(scenario, { strict: true })).toThrow('"schedule step 1" had no');
});

test('a matcher takes its parameters as a scenario file writes them', () => {
  const run = runScenario(
    scenarioOf(
      `${STORE}workload: { clients: 1, ratePerClient: 9/s, timeout: 200ms, retries: 0 }\nfaults: [{ at: 3s, crash: n3 }]`,
    ),
  );
  expect(run).availability({ atLeast: '10%' });
  expect(run).not.availability({ atLeast: '99%' });
  expect(run).messageLoad({ atMost: '100/s' });
  expect(run).not.messageLoad({ atMost: '100/min' });
  expect(run).noFalseRemovals({ except: ['n1'] });
  expect(run).sometimes({ event: 'crashed', node: 'n3' });
  expect(run).not.sometimes({ event: 'crashed', node: 'n2' });
  expect(run.events.where({ time: { from: '1min' } })).toEqual([]);
});

test('a step without effect leaves a search undecided, whatever the others do', () => {
  const idle = cluster({ nodes: 3, duration: '9s', expect: ['noFalseRemovals'] })
    .when({ event: 'removed' })
    .crash('n1');
  expect(reportOf(idle.at('8s').crash('n2'), { seeds: 2 })).toMatch(
    /undecided.*had\s+no\s+effect/s,
  );
});

test('a search generates faults, unless the scenario has its own', () => {
  const stepsOf = (text: string) => {
    let steps = 0;
    searchScenario(
      scenarioOf(text),
      { seeds: 2 },
      (run) => (steps += run.scenario.faults.length) >= 0,
    );
    return steps;
  };
  const info = jest.spyOn(console, 'info').mockImplementation();
  expect([stepsOf(THREE) > 0, stepsOf(CRASH)]).toEqual([true, 2]);
  info.mockRestore();
});

test('a search without checks is undecided', async () => {
  a.here.write('x.yaml', THREE);
  const { code, lastLine } = await runCli(
    a.here,
    'search',
    'x.yaml',
    '--no-faults',
    '--seeds',
    '1',
  );
  expect([code, lastLine]).toEqual([3, expect.stringContaining('it evaluated no check')]);
});

test('an undecided availability check lists no unanswered operations', async () => {
  a.here.write('x.yaml', `${STORE}expect: [{ availability: { atLeast: 50% } }]`);
  const { stdout } = await runCli(a.here, 'explain', 'x.yaml', '--check', 'availability');
  expect(stdout).toContain('no operations finished');
  expect(stdout).not.toContain('not answered');
});

test('the report has the failure, its cause, its cure and then the minimal scenario', () => {
  const scenario = pinnedScenarioOf(`duration: 10s
cluster: { nodes: 3, replication: { r: 1, w: 1 } }
workload: { clients: 1, ratePerClient: 5/s, keys: 1 }
expect: [acknowledgedWritesSurvive]`);
  const report = reportOf(scenario, PARTITIONS);
  expect(report).toMatch(/: failed: .*\nCause.*is stale.*To avoid this.*Minimal scenario.*View: /s);
  expect(report).not.toContain('The search changed');
});

test('the goals of format version 3 keep their meaning', () => {
  const seeds = { first: 1, last: 1 };
  const goals = ['removed', 'the assertion at a.js:1'].map((goal) => ({ goal, runs: 0 }));
  const failures = [{ check: 'crash', code: 'hang', reason: '', runs: 1, seed: 1 }];
  const file = {
    format: 'ringsim search',
    version: 3,
    search: { ringsim: '0.6.0', file: 'x.yaml', digest: '', faults: 'none', seeds },
    part: seeds,
    found: { runs: 1, unknown: 0, failures, goals },
  };
  expect(readSearch('x.json', JSON.stringify(file)).found).toMatchObject({
    failures,
    goals: [{ isCondition: true }, { isCondition: false }],
  });
});
