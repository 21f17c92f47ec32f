import '../../src/jest';
import { type ClientOperation, cluster, simulation } from '../../src/index';
import { history, messageOf, observation } from './support/observations';

/**
 * Key `k` is acknowledged at tick 12 with copies on n3 and n4, and reaches its third replica, n5,
 * at tick 19. The next node on the ring is n1.
 */
function written() {
  const story = history().startsTogether(1, 2, 3, 4, 5).at(10);
  const asked = story.invokes(1, 'create', 'k', 'v');
  story.at(11).serves(asked, [3, 4]).at(12).completes(1, asked);
  return story.at(19).serves(asked, [5]);
}

describe('toReplicate', () => {
  const run = observation(written().at(40));

  test('requires three copies by default', () => {
    expect(run).toReplicate('k');
    expect(run).toReplicate('k', { copies: 1 });
    expect(run).toReplicate('k', { copies: 3 });
    expect(run).not.toReplicate('k', { copies: 4 });
    expect(() => {
      expect(run).not.toReplicate('k');
    }).toThrow('not 3 copies of "k"');
  });

  test('reports the copies, the missing replicas and the longest under-replicated period', () => {
    expect(
      messageOf(() => {
        expect(run).toReplicate('k', { copies: 4, within: 20 });
      }),
    ).toBe(
      [
        'expect(run).toReplicate("k", {"copies": 4, "within": 20})',
        '',
        'Expected: 4 copies of "k" on its replicas, never under-replicated for more than 20 ticks',
        'Received: 3 copies, on n3, n4, n5',
        '          missing on n1',
        '          longest under-replicated period: 28 ticks',
        'Run:      told, seed 7, tick 40',
      ].join('\n'),
    );
  });

  test('`within` limits the longest under-replicated period', () => {
    expect(run).toReplicate('k', { within: 7 });
    expect(run).not.toReplicate('k', { within: 6 });
    expect(run).toReplicate('k', { copies: 2, within: 0 });
    const lost = written().at(60).crashes(3).at(75).copies(1, 'k', 4).at(90);
    expect(observation(lost)).toReplicate('k', { within: 15 });
    expect(observation(lost)).not.toReplicate('k', { within: 14 });
  });

  test('fails for a key that is currently under-replicated, even within the limit', () => {
    const story = written().at(60).crashes(3).at(62);
    expect(observation(story)).not.toReplicate('k');
    expect(observation(story)).not.toReplicate('k', { within: 30 });
    expect(() => {
      expect(observation(story)).toReplicate('k', { within: 30 });
    }).toThrow(/2 copies, on n4, n5\n.*missing on n1\n.*longest under-replicated period: 7 ticks/);
  });

  test('fails for a key that was never written or was deleted', () => {
    const nothing = 'Received: the key has no acknowledged value\nRun:';
    expect(run).not.toReplicate('none');
    expect(
      messageOf(() => {
        expect(run).toReplicate('none', { copies: 1 });
      }),
    ).toContain(nothing);
    const deleted = observation(written().operates(2, 'delete', 'k', [3, 4, 5]));
    expect(deleted).not.toReplicate('k');
    expect(
      messageOf(() => {
        expect(deleted).toReplicate('k');
      }),
    ).toContain(nothing);
  });

  test('fails once the value has expired', () => {
    const story = written().at(30).operatesFor(20, 2, 'put', 'k', [3, 4, 5]);
    expect(observation(story.at(49))).toReplicate('k');
    expect(() => {
      expect(observation(story.at(50))).toReplicate('k');
    }).toThrow('its value has expired');
  });

  test('reports zero copies if all replicas that hold the value are down', () => {
    const story = written().at(60).crashes(3, 4, 5).at(64);
    expect(
      messageOf(() => {
        expect(observation(story)).toReplicate('k');
      }),
    ).toContain('Received: 0 copies\n          missing on n1, n2\n');
  });

  test('counts only live copies', () => {
    const two = observation(written().at(60).crashes(1, 2, 3).at(70));
    expect(two).not.toReplicate('k', { copies: 3 });
    expect(two).toReplicate('k');
    expect(observation(written().at(60).crashes(1, 2, 3, 4, 5))).not.toReplicate('k');
  });

  test("counts the time for which a replica on an operator's ring is down", () => {
    const sim = simulation(cluster({ duration: '20s', nodes: 5, replication: {} }));
    sim.runUntil('5s').node('n1').put('k', 'v');
    const { node } = sim.runUntil('6s').events.where({ kind: 'served' })[0]!;
    sim.crash(node);
    expect(() => {
      expect(sim.runUntil('8s')).toReplicate('k');
    }).toThrow('`ring: operator` does not re-replicate');
    sim.restart(node);
    expect(sim.runUntil('20s')).toReplicate('k', { copies: 3 });
    expect(sim).not.toReplicate('k', { copies: 3, within: '1s' });
  });

  test('agrees with the `replicated` check while enough nodes are up', () => {
    const stories = [
      written().at(40),
      written().at(60).crashes(3).at(400),
      written().at(60).crashes(3).at(75).copies(1, 'k', 4).at(400),
    ];
    const passes = (assert: () => void) => {
      try {
        assert();
      } catch {
        return false;
      }
      return true;
    };
    for (const run of stories.map((story) => observation(story))) {
      for (const copies of [1, 3, 4]) {
        const one = passes(() => {
          expect(run).toReplicate('k', { copies });
        });
        const all = passes(() => {
          expect(run).replicated({ copies });
        });
        expect(one).toBe(all);
      }
    }
  });
});

test.each([0, -1, 1.5, NaN, Infinity, '3' as never])('%p copies are rejected', (copies) => {
  const run = observation(written());
  for (const expectation of [expect(run), expect(run).not]) {
    const assert = () => {
      expectation.toReplicate('k', { copies });
    };
    expect(assert).toThrow(TypeError);
    expect(assert).toThrow(
      /^copies must be an integer of at least 1, but got (?:0|-1|1\.5|NaN|Infinity|"3")$/,
    );
  }
});

const OPERATION: ClientOperation = {
  id: 'step 1',
  request: 1,
  operation: 'create',
  key: 'k',
  value: 'v',
  coordinator: 'n3',
  invokedAt: 10,
  completedAt: 12,
  outcome: 'ok',
};
const OPERATIONS: readonly ClientOperation[] = [
  OPERATION,
  { ...OPERATION, id: 'T1', request: 2, outcome: 'unknown', completedAt: undefined },
  { ...OPERATION, id: 'down', outcome: 'fail', coordinator: undefined, completedAt: undefined },
];

describe('toHaveOutcome', () => {
  const run = observation(history().at(40), 5, OPERATIONS);

  test('accepts a handle or a step id', () => {
    expect(run).toHaveOutcome({ id: 'step 1' }, 'ok');
    expect(run).toHaveOutcome('step 1', 'ok');
    expect(run).toHaveOutcome('T1', 'unknown');
    expect(run).toHaveOutcome('down', 'fail');
    expect(run).not.toHaveOutcome('step 1', 'fail');
    expect(run).not.toHaveOutcome({ id: 'T1' }, 'ok');
  });

  test('reports the actual outcome, with and without `not`', () => {
    expect(
      messageOf(() => {
        expect(run).toHaveOutcome({ id: 'step 1' }, 'fail');
      }),
    ).toBe(
      [
        'expect(run).toHaveOutcome("step 1", "fail")',
        '',
        'Expected: step 1 to have outcome "fail"',
        'Received: ok: create of "k" via n3, started at tick 10, completed at tick 12, value "v"',
        'Run:      told, seed 7, tick 40',
      ].join('\n'),
    );
    expect(
      messageOf(() => {
        expect(run).not.toHaveOutcome('T1', 'unknown');
      }),
    ).toBe(
      [
        'expect(run).not.toHaveOutcome("T1", "unknown")',
        '',
        'Expected: T1 not to have outcome "unknown"',
        'Received: unknown: create of "k" via n3, started at tick 10, never completed, value "v"',
        'Run:      told, seed 7, tick 40',
      ].join('\n'),
    );
    expect(
      messageOf(() => {
        expect(run).toHaveOutcome('down', 'ok');
      }),
    ).toContain('fail: create of "k" via a node that was down, started at tick 10');
  });

  test('compares only the given properties', () => {
    expect(run).toHaveOutcome('step 1', {});
    expect(run).toHaveOutcome('step 1', { value: 'v', completedAt: 12, coordinator: 'n3' });
    expect(run).toHaveOutcome('down', { coordinator: undefined, completedAt: undefined });
    expect(run).not.toHaveOutcome('step 1', { value: 'v', completedAt: 13 });
    expect(run).not.toHaveOutcome('step 1', { completedAt: undefined });
    expect(() => {
      expect(run).toHaveOutcome('step 1', { value: 'w' });
    }).toThrow('step 1 to have outcome {"value": "w"}');
  });

  test('accepts asymmetric matchers', () => {
    expect(run).toHaveOutcome('step 1', { outcome: expect.stringMatching(/^(ok|unknown)$/) });
    expect(run).toHaveOutcome('T1', expect.objectContaining({ outcome: 'unknown' }) as object);
    expect(run).toHaveOutcome('T1', { outcome: expect.not.stringMatching('ok') });
    expect(run).not.toHaveOutcome('step 1', { completedAt: expect.any(String) });
    expect(run).not.toHaveOutcome(
      'T1',
      expect.not.objectContaining({ outcome: 'unknown' }) as object,
    );
    expect(() => {
      expect(run).toHaveOutcome('T1', { completedAt: expect.any(Number) });
    }).toThrow('T1 to have outcome {"completedAt": Any<Number>}');
  });

  test('reports a handle whose operation has not started', () => {
    expect(run).not.toHaveOutcome({ id: 'step 9' }, 'ok');
    expect(
      messageOf(() => {
        expect(run).toHaveOutcome({ id: 'step 9' }, 'ok');
      }),
    ).toContain('Expected: step 9 to have outcome "ok"\nReceived: the operation has not started\n');
  });

  test('rejects an unknown step, with and without `not`', () => {
    const many = Array.from({ length: 8 }, (_, i) => ({ ...OPERATION, id: `${i + 1}` }));
    const problems = [
      [run, 'unknown operation "T9"; the run has "step 1", "T1", "down"'],
      [observation(history()), 'unknown operation "T9"; the run has no operations'],
      [
        observation(history(), 5, many),
        'unknown operation "T9"; the run has "1", "2", "3", "4", "5" and 3 more',
      ],
    ] as const;
    for (const [observed, problem] of problems) {
      for (const expectation of [expect(observed), expect(observed).not]) {
        const assert = () => {
          expectation.toHaveOutcome('T9', 'ok');
        };
        expect(assert).toThrow(TypeError);
        expect(assert).toThrow(problem);
      }
    }
  });

  test('rejects an unknown outcome, with and without `not`', () => {
    for (const expectation of [expect(run), expect(run).not]) {
      const assert = () => {
        expectation.toHaveOutcome('T1', 'okay' as 'ok');
      };
      expect(assert).toThrow(TypeError);
      expect(assert).toThrow('unknown outcome "okay"; expected one of: ok, fail, unknown');
    }
  });
});

describe('arguments of the wrong type are rejected, even with `not`', () => {
  const some = observation(history().startsTogether(1, 2, 3));
  test.each<[string, () => void]>([
    [
      'copies as a number',
      () => {
        expect(some).not.toReplicate('k', 4 as never);
      },
    ],
    [
      'a misspelled option',
      () => {
        expect(some).not.toReplicate('k', { copys: 4 } as never);
      },
    ],
    [
      'a key that is not a string',
      () => {
        expect(some).not.toReplicate(7 as never);
      },
    ],
    [
      'a missing operation',
      () => {
        expect(some).not.toHaveOutcome(undefined as never, 'ok');
      },
    ],
    [
      'an object that is not a handle',
      () => {
        expect(some).not.toHaveOutcome({} as never, 'ok');
      },
    ],
  ])('%s', (_, act) => {
    expect(act).toThrow(TypeError);
  });

  test('a missing outcome or a misspelled property', () => {
    const handle = { id: 'step 1' };
    expect(() => {
      expect(some).not.toHaveOutcome(handle, undefined as never);
    }).toThrow(TypeError);
    const misspelt = { outcom: 'ok' } as never;
    expect(() => {
      expect(some).not.toHaveOutcome(handle, misspelt);
    }).toThrow('outcom');
  });
});
