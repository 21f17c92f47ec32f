/** Plants bugs that only the extended cases find in the example protocol, and runs the command. */

import { tempDirectoryPerTest } from '../../support/cli-program';
import { patchedProtocol } from '../../support/custom-protocol';
import { BEATS_EXAMPLE } from '../../support/examples';
import { runCli } from '../../support/run-cli';

const a = tempDirectoryPerTest();

type Patch = readonly [part: string, instead: string];

function conformance(name: string, patches: readonly Patch[], ...flags: string[]) {
  const patch = (text: string, [part, instead]: Patch) => patchedProtocol(part, instead, text);
  a.here.write('mine.js', patches.reduce(patch, BEATS_EXAMPLE));
  const selected = ['--case', name, '--seeds', '1'];
  return runCli(a.here, 'conformance', '--protocol', './mine.js', ...selected, ...flags);
}

const ALIVE = "host.updateView(from, 'alive', incarnation);";
const onRejoin = (statement: string): Patch => [
  ALIVE,
  `if (host.stateOf(from) === 'removed') { ${statement} } ${ALIVE}`,
];
const TEN_CONTACTS: Patch = ['of this.contacts) if', 'of [...this.contacts].slice(0, 10)) if'];
const WALL_CLOCK: Patch[] = [
  ['host.monotonicNow() - heardAt', 'host.wallNow() - heardAt'],
  ['heardAt: host.monotonicNow()', 'heardAt: host.wallNow()'],
];
const maxNodes = (text: string): Patch => ['maxNodes: 1000,', text];

/** Each bug, with the case and the text that must report it. */
const BUGS: [string, string, RegExp, Patch[]][] = [
  ['only ten nodes get heartbeats', 'size', /viewsAgree/, [TEN_CONTACTS]],
  [
    'a large cluster keeps suspecting live nodes',
    'size',
    /falseSuspicions/,
    [[ALIVE, `${ALIVE} if (this.contacts.size > 9) host.updateView(from, 'suspected'); ${ALIVE}`]],
  ],
  ['a rejoin starts a second loop', 'traffic', /messages per second/, [onRejoin('this.period();')]],
  [
    'a rejoin leaks a silent timer',
    'traffic',
    /timers per second/,
    [onRejoin('const tick = () => host.setTimer(1000, tick); tick();')],
  ],
  [
    'a list in the heartbeat only grows',
    'traffic',
    /bytes per second/,
    [
      onRejoin('(this.log ??= []).push(from, from, from);'),
      ['contacts: [...this.contacts]', 'contacts: [...this.contacts, ...(this.log ?? [])]'],
    ],
  ],
  [
    'heartbeats skip most peers of a large cluster',
    'size-loss',
    /noFalseRemovals/,
    [
      [
        'if (to !== this.host.self)',
        'if (to !== this.host.self && (this.contacts.size < 9 || (this.host.monotonicNow() / 1000 + to) % 4 < 1))',
      ],
    ],
  ],
  [
    'a second farewell revives its sender',
    'duplicates',
    /staysRemoved/,
    [
      [
        "host.updateView(from, 'left')",
        "host.updateView(from, host.stateOf(from) === 'removed' ? 'alive' : 'left')",
      ],
    ],
  ],
  [
    'incarnations come from the wall clock',
    'clock-restart',
    /viewsAgree/,
    [['(host.boot - 1) * 65536', 'host.wallNow()']],
  ],
  ['timeouts use the wall clock', 'clock-forward', /noFalseRemovals/, WALL_CLOCK],
  ['timeouts use the wall clock', 'clock-back', /failedRemoved/, WALL_CLOCK],
  [
    'a heartbeat does not end a suspicion',
    'suspicion',
    /suspicionsEnd/,
    [[ALIVE, `if (incarnation > known) ${ALIVE}`]],
  ],
  [
    'a suspected member is ignored',
    'suspicion',
    /keptOnReturn/,
    [['incarnation >= known', "incarnation >= known && host.stateOf(from) !== 'suspected'"]],
  ],
  [
    'a boot may start below the incarnation of a rejoin',
    'second-fault',
    /keptOnReturn|presentLives/,
    [['(host.boot - 1) * 65536', 'host.boot']],
  ],
  [
    'a readmitted member is never removed again',
    'second-fault',
    /failedRemoved/,
    [
      onRejoin('(this.gone ??= new Set()).add(from);'),
      [
        'silence >= options.removeTicks',
        'silence >= options.removeTicks && !this.gone?.has(member)',
      ],
    ],
  ],
  [
    'a counter overflows into the next boot',
    'uptime',
    /keptOnReturn|presentLives/,
    [
      ['* 65536', '* 256'],
      [
        'const { host, options, incarnation } = this;',
        'const { host, options } = this, incarnation = ++this.incarnation;',
      ],
    ],
  ],
  [
    'a farewell of any boot bans its sender',
    'late-farewell',
    /viewsAgree/,
    [
      [
        "if (incarnation === known) host.updateView(from, 'left');",
        "this.others.set(from, { incarnation: known + 1 }); host.updateView(from, 'left');",
      ],
    ],
  ],
  [
    'only the introducer is trusted to be alive',
    'introducer-lost',
    /failedRemoved/,
    [['of this.others) {', "of host.stateOf(1) === 'removed' ? [] : this.others) {"]],
  ],
  [
    'removed members are forgotten, and only the introducer is contacted',
    'introducer-split',
    /viewsAgree/,
    [
      [
        'if (to !== this.host.self) this.host.send',
        "if (to !== this.host.self && (to === 1 || this.host.stateOf(to) !== 'removed')) this.host.send",
      ],
    ],
  ],
  [
    'a new boot is ignored until the old one is removed',
    'restart-unnoticed',
    /keptOnReturn/,
    [
      [
        '} else if (incarnation >= known) {',
        '} else if (incarnation === known || (incarnation > known && !host.members().includes(from))) {',
      ],
      [
        'for (const contact of contacts) this',
        'if (host.boot > 1 && host.monotonicNow() - this.bootedAt < 11000) return; for (const contact of contacts) this',
      ],
      ['this.period();\n  }', 'this.bootedAt = host.monotonicNow(); this.period();\n  }'],
    ],
  ],
];

test.each(BUGS)('if %s, the case %s fails', async (_, name, reason, patches) => {
  const { code, lines } = await conformance(name, patches);
  expect([code, lines[1]]).toEqual([1, expect.stringMatching(reason)]);
});

test.each([...new Set(BUGS.map(([, name]) => name))])('the example passes %s', async (name) => {
  expect(await conformance(name, [])).toMatchObject({ code: 0 });
});

describe('maxNodes', () => {
  test('is not needed for an extended case to fail', async () => {
    const { code, lines } = await conformance('size', [TEN_CONTACTS, maxNodes('')]);
    expect([code, lines[1]]).toEqual([1, expect.stringMatching(/^FAILED +size: .*viewsAgree/i)]);
  });

  test('is suggested to a protocol that rejects large clusters', async () => {
    const problem =
      "problem: (_, n) => n > 9 ? { parameter: 'periodTicks', text: 'too many' } : undefined,";
    const { code, lines } = await conformance('size', [maxNodes(problem)]);
    expect([code, lines[1]]).toEqual([1, expect.stringMatching(/too many.*`maxNodes`/)]);
  });

  test.each([2, 3, 10])('limits the large cluster to %i nodes', async (nodes) => {
    for (const name of ['size', 'size-restarts', 'size-partition']) {
      const { lines } = await conformance(name, [TEN_CONTACTS, maxNodes(`maxNodes: ${nodes},`)]);
      expect(lines[1]).toMatch(/^passed/);
    }
  });

  test('skips a case that needs more nodes', async () => {
    const { lines } = await conformance('crashes', [maxNodes('maxNodes: 7,')]);
    expect(lines[1]).toBe('skipped   crashes: its 8 nodes exceed `maxNodes`');
  });

  test.each(['1', '2.5', "'30'"])('cannot be %s', async (value) => {
    const { code, stderr } = await conformance('size', [maxNodes(`maxNodes: ${value},`)]);
    expect([code, stderr]).toEqual([2, expect.stringMatching(/maxNodes.*an integer from 2/)]);
  });
});

test.each([
  ['maxClockStepTicks: 100,', /^passed/],
  ["tolerates: ['loss'],", /^skipped {3}clock-forward: `tolerates` omits clock/],
])('a protocol with %s may use the wall clock', async (member, line) => {
  const patches = [...WALL_CLOCK, ['maxClockStepTicks: 60_000,', member] as const];
  expect((await conformance('clock-forward', patches)).lines[1]).toMatch(line);
});
