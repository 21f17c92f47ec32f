import '../../src/jest';
import { cluster, runScenario, simulation } from '../../src/index';
import { history, messageOf, observation } from './support/observations';
import { clusterInTicks } from '../support/cluster-in-ticks';

/**
 * n1, n2 and n3 know each other from tick 1. n4 starts at tick 50, and n1 sees it join at tick 52.
 */
function joining() {
  return history().startsTogether(1, 2, 3).at(50).starts(4).at(52).joins(1, 4).joins(4, 1, 2, 3);
}

const told = observation(joining().at(54).joins(2, 4).joins(3, 4).at(60));
const untold = observation(joining().at(60));

describe('toHaveJoined', () => {
  test('without a node, requires every node to be in every other view', () => {
    expect(told).toHaveJoined();
    expect(() => {
      expect(untold).toHaveJoined();
    }).toThrow('join not seen by n2, n3');
  });

  test('accepts a node in any name format', () => {
    for (const name of ['n4', '4:0', '4.0.0.0:0']) {
      expect(told).toHaveJoined(name);
      expect(() => {
        expect(untold).toHaveJoined(name);
      }).toThrow('join not seen by n2, n3');
    }
  });

  test('reports which nodes saw the join, which did not, and the run', () => {
    expect(
      messageOf(() => {
        expect(untold).toHaveJoined('n4');
      }),
    ).toBe(
      [
        'expect(run).toHaveJoined("n4")',
        '',
        'Expected: every node to have seen n4 join',
        'Received: n4 started at tick 50',
        '          join seen by n1 (tick 52), n4 (tick 50)',
        '          join not seen by n2, n3',
        'Run:      told, seed 7, tick 60',
      ].join('\n'),
    );
    expect(
      messageOf(() => {
        expect(told).not.toHaveJoined('n4', { by: ['n1', 'n2'], within: 9 });
      }),
    ).toBe(
      [
        'expect(run).not.toHaveJoined("n4", {"by": ["n1", "n2"], "within": 9})',
        '',
        'Expected: not all of n1, n2 to have seen n4 join within 9 ticks',
        'Received: n4 started at tick 50',
        '          join seen by n1 (tick 52), n2 (tick 54), n3 (tick 54), n4 (tick 50)',
        'Run:      told, seed 7, tick 60',
      ].join('\n'),
    );
  });

  test('a node that never started has not joined', () => {
    expect(told).not.toHaveJoined('n5');
    expect(
      messageOf(() => {
        expect(told).toHaveJoined('n5');
      }),
    ).toContain('Received: n5 never started\n          no node saw it join\n');
  });

  test('`not` defaults to `by: any`', () => {
    const none = observation(history().startsTogether(1, 2).starts(3));
    expect(none).not.toHaveJoined('n3');
    expect(() => {
      expect(untold).not.toHaveJoined('n4');
    }).toThrow('Expected: no node to have seen n4 join');
    expect(untold).not.toHaveJoined('n4', { by: 'all' });
  });

  test('without a node, `not` is the exact negation', () => {
    expect(untold).not.toHaveJoined();
    expect(
      messageOf(() => {
        expect(told).not.toHaveJoined();
      }),
    ).toBe(
      [
        'expect(run).not.toHaveJoined()',
        '',
        'Expected: not every started node to have joined the view of every other node',
        'Received: all nodes joined',
        'Run:      told, seed 7, tick 60',
      ].join('\n'),
    );
  });

  test('`by` accepts all, any, one node or a list', () => {
    expect(untold).toHaveJoined('n4', { by: 'any' });
    expect(untold).toHaveJoined('n4', { by: 'n1' });
    expect(untold).not.toHaveJoined('n4', { by: 'all' });
    expect(untold).not.toHaveJoined('n4', { by: '2:0' });
    expect(untold).not.toHaveJoined('n4', { by: ['n1', '2.0.0.0:0'] });
    expect(told).toHaveJoined('n4', { by: 'all' });
    expect(told).toHaveJoined('n4', { by: ['n1', '2.0.0.0:0', '3:0'] });
    expect(told).toHaveJoined('n4', { by: ['n1'] });
  });

  test("`within` counts from the later of the two nodes' starts", () => {
    expect(told).toHaveJoined('n4', { within: 4 });
    expect(told).not.toHaveJoined('n4', { by: 'all', within: 3 });
    expect(told).toHaveJoined('n4', { by: 'any', within: 2 });
    expect(told).not.toHaveJoined('n4', { within: 1 });
    // n4, which started at tick 50, joined n1 at 52.
    expect(told).toHaveJoined('n1', { within: 2 });
    expect(told).not.toHaveJoined('n1', { by: 'n4', within: 1 });
    expect(told).toHaveJoined(undefined, { within: 4 });
    expect(() => {
      expect(told).toHaveJoined(undefined, { within: 3 });
    }).toThrow('n4 started at tick 50');
  });

  test('still passes after a later failure or removal', () => {
    const story = joining().at(54).joins(2, 4).joins(3, 4).at(80).removes(1, 4).at(90).crashes(4);
    expect(observation(story.at(120).removedBy(4, 2, 3))).toHaveJoined('n4');
    expect(observation(story)).toHaveJoined();
  });

  test('ignores observers that started after the node failed', () => {
    const story = history().startsTogether(1, 2).at(20).crashes(2).at(30).starts(3).joins(1, 3);
    expect(observation(story.joins(3, 1))).toHaveJoined('n2');
    expect(observation(story)).toHaveJoined();
  });

  test('passes for a single started node, and fails if no node started', () => {
    expect(observation(history().starts(1), 1)).toHaveJoined();
    expect(observation(history(), 1)).not.toHaveJoined();
    expect(observation(history(), 1)).not.toHaveJoined('n1');
  });

  test('truncates long node lists', () => {
    const nodes = Array.from({ length: 12 }, (_, i) => i + 1);
    const story = history()
      .startsTogether(...nodes)
      .starts(13);
    const message = messageOf(() => {
      expect(observation(story, 13)).toHaveJoined('n13');
    });
    expect(message).toContain('join not seen by n1, n2, n3, n4, n5 and 7 more\n');
    expect(
      messageOf(() => {
        expect(observation(story, 13)).not.toHaveJoined('n1');
      }),
    ).toContain(
      'join seen by n1 (tick 0), n2 (tick 1), n3 (tick 1), n4 (tick 1), n5 (tick 1) and 7 more\n',
    );
  });
});

/** n4 fails at tick 100; n1 and n2 remove it at 120 and 121, n3 does not. */
function removal() {
  const story = history().startsTogether(1, 2, 3, 4).at(100).crashes(4).at(120).removes(1, 4);
  return story.at(121).removes(2, 4);
}

const removedByAll = observation(removal().at(123).removes(3, 4).at(150));
const removedByTwo = observation(removal().at(150));

describe('toHaveRemoved', () => {
  test('accepts a failed node in any name format', () => {
    for (const name of ['n4', '4:0', '4.0.0.0:0']) {
      expect(removedByAll).toHaveRemoved(name);
      expect(() => {
        expect(removedByTwo).toHaveRemoved(name);
      }).toThrow('not removed by n3');
    }
  });

  test('reports which nodes removed it, which did not, and the run', () => {
    expect(
      messageOf(() => {
        expect(removedByTwo).toHaveRemoved('n4', { by: 'all', within: 30 });
      }),
    ).toBe(
      [
        'expect(run).toHaveRemoved("n4", {"by": "all", "within": 30})',
        '',
        'Expected: every node to have removed n4 within 30 ticks',
        'Received: n4 failed at tick 100',
        '          removed by n1 (tick 120), n2 (tick 121)',
        '          not removed by n3',
        'Run:      told, seed 7, tick 150',
      ].join('\n'),
    );
    expect(
      messageOf(() => {
        expect(removedByTwo).not.toHaveRemoved('n4');
      }),
    ).toBe(
      [
        'expect(run).not.toHaveRemoved("n4")',
        '',
        'Expected: no node to have removed n4',
        'Received: n4 failed at tick 100',
        '          removed by n1 (tick 120), n2 (tick 121)',
        '          not removed by n3',
        'Run:      told, seed 7, tick 150',
      ].join('\n'),
    );
  });

  test('`not` defaults to `by: any`', () => {
    expect(removedByTwo).not.toHaveRemoved('n3');
    expect(removedByTwo).not.toHaveRemoved('n5');
    expect(removedByTwo).not.toHaveRemoved('n4', { by: 'all' });
    expect(() => {
      expect(removedByTwo).not.toHaveRemoved('n4');
    }).toThrow('no node to have removed n4');
  });

  test('`by` accepts all, any, one node or a list', () => {
    expect(removedByAll).toHaveRemoved('n4', { by: 'all' });
    expect(removedByTwo).toHaveRemoved('n4', { by: 'any' });
    expect(removedByTwo).toHaveRemoved('n4', { by: '2.0.0.0:0' });
    expect(removedByTwo).toHaveRemoved('n4', { by: ['n1', '2:0'] });
    expect(removedByTwo).not.toHaveRemoved('n4', { by: 'n3' });
    expect(() => {
      expect(removedByTwo).toHaveRemoved('n4', { by: ['n1', 'n3'] });
    }).toThrow('n1, n3 to have removed n4');
    expect(() => {
      expect(removedByTwo).toHaveRemoved('n3', { by: 'any' });
    }).toThrow('n3 did not fail');
    expect(() => {
      expect(removedByTwo).not.toHaveRemoved('n4', { by: 'n1' });
    }).toThrow('n1 not to have removed n4');
  });

  test('`within` counts from the failure', () => {
    expect(removedByAll).toHaveRemoved('n4', { within: 23 });
    expect(removedByAll).not.toHaveRemoved('n4', { by: 'all', within: 22 });
    expect(removedByAll).toHaveRemoved('n4', { by: 'any', within: 20 });
    expect(removedByAll).not.toHaveRemoved('n4', { within: 19 });
    expect(removedByAll).toHaveRemoved('n4', { by: ['n1', 'n2'], within: 21 });
    expect(removedByAll).not.toHaveRemoved('n4', { by: ['n1', 'n2'], within: 20 });
  });

  test('ignores observers that are down or never had the node in their view', () => {
    const story = removal().at(130).crashes(3).at(140).starts(5).joins(5, 1, 2).joins(1, 5);
    expect(observation(story)).toHaveRemoved('n4');
    expect(observation(story)).not.toHaveRemoved('n4', { by: 'n5' });
  });

  test('fails if there are no eligible observers', () => {
    const alone = observation(history().starts(1).at(9).crashes(1));
    expect(alone).not.toHaveRemoved('n1');
    expect(() => {
      expect(alone).toHaveRemoved('n1');
    }).toThrow('no node removed it');
  });

  test('a false removal counts, except with `within`', () => {
    const story = history().startsTogether(1, 2).at(30).removes(1, 2);
    expect(observation(story)).toHaveRemoved('n2');
    expect(observation(story)).not.toHaveRemoved('n2', { within: 1000 });
    expect(observation(story.at(33).joins(1, 2))).toHaveRemoved('n2');
  });

  test('a removal still counts after the node has returned', () => {
    const back = observation(removal().at(125).removes(3, 4).at(130).starts(4).joins(1, 4));
    expect(back).toHaveRemoved('n4', { within: 25 });
    expect(() => {
      expect(back).not.toHaveRemoved('n4');
    }).toThrow('it restarted at tick 130');
  });

  test('a missed deadline still counts after the observer has failed', () => {
    const run = observation(removal().at(130).crashes(3).at(150));
    expect(run).toHaveRemoved('n4', { within: 31 });
    expect(run).not.toHaveRemoved('n4', { by: 'all', within: 30 });
  });

  test('each failure that outlasts the deadline must be detected', () => {
    const story = history().startsTogether(1, 2).at(10).crashes(2).at(40).starts(2);
    const run = observation(
      story.hearsOfReturn(1, 2).at(50).crashes(2).at(55).removes(1, 2).at(99),
    );
    expect(run).toHaveRemoved('n2', { within: 31 });
    expect(run).not.toHaveRemoved('n2', { by: 'all', within: 30 });
  });
});

describe('a time limit after the end of the run', () => {
  const UNDECIDED = 'undecided: the run ended before the time limit';
  // A removal takes about 21 s.
  const crashed = runScenario(cluster({ duration: '15s', nodes: 3 }).at('10s').crash('n3'));
  const starting = runScenario(cluster({ duration: '1ms', nodes: 3 }));

  test('leaves a removal undecided, with or without `.not`', () => {
    for (const assertion of [expect(crashed), expect(crashed).not])
      expect(() => {
        assertion.toHaveRemoved('n3', { within: '30s' });
      }).toThrow(UNDECIDED);
  });

  test.each(['n1', undefined])('leaves the join of %s undecided', (node) => {
    expect(() => {
      expect(starting).not.toHaveJoined(node, { by: 'all', within: '30s' });
    }).toThrow(UNDECIDED);
  });

  test('passes a negated matcher that holds in a longer run', () => {
    expect(crashed).not.toHaveRemoved('n3', { within: '10s' });
  });

  test('keeps the faults that end after an unfinished run', () => {
    const partition = { groups: [['n1'], ['n2']], for: '2s' } as const;
    const scenario = cluster({ duration: '30s', nodes: 2, faults: [{ at: '0s', partition }] });
    expect(() => {
      expect(simulation(scenario).runUntil('1900ms')).not.toHaveJoined('n2', { within: '15s' });
    }).toThrow(UNDECIDED);
  });

  test('does not matter once the result is known', () => {
    expect(untold).toHaveJoined('n4', { by: 'any', within: 30 });
    expect(crashed).not.toHaveRemoved('n3', { within: '5s' });
  });
});

describe('toHaveFalseRemovals', () => {
  const mistakes = history().startsTogether(1, 2, 3).at(40).removes(1, 2).at(44).joins(1, 2);

  test('fails if no live node was removed', () => {
    expect(removedByAll).not.toHaveFalseRemovals();
    expect(
      messageOf(() => {
        expect(removedByAll).toHaveFalseRemovals();
      }),
    ).toBe(
      [
        'expect(run).toHaveFalseRemovals()',
        '',
        'Expected: a live node to have been removed',
        'Received: no live node was removed',
        'Run:      told, seed 7, tick 150',
      ].join('\n'),
    );
  });

  test('passes after a false removal, even if the node rejoined', () => {
    expect(observation(mistakes)).toHaveFalseRemovals();
    expect(
      messageOf(() => {
        expect(observation(mistakes)).not.toHaveFalseRemovals();
      }),
    ).toBe(
      [
        'expect(run).not.toHaveFalseRemovals()',
        '',
        'Expected: no live node to have been removed',
        'Received: n1 removed live node n2 at tick 40',
        'Run:      told, seed 7, tick 44',
      ].join('\n'),
    );
  });

  test('lists five false removals and counts the rest', () => {
    const story = history().startsTogether(1, 2);
    for (let tick = 20; tick < 28; tick++) story.at(tick).removes(1, 2).joins(1, 2);
    const message = messageOf(() => {
      expect(observation(story)).not.toHaveFalseRemovals();
    });
    expect(message.split('removed live node')).toHaveLength(6);
    expect(message).toContain('\n          and 3 more\nRun:');
  });
});

describe('invalid runs are rejected, with and without `not`', () => {
  const matchers = [
    'toHaveJoined',
    'toHaveRemoved',
    'toHaveFalseRemovals',
    'toReplicate',
    'toHaveOutcome',
    'toHaveEventsInOrder',
  ] as const;
  const nothings = [
    undefined,
    null,
    5,
    'run',
    {},
    [],
    { events: [] },
    clusterInTicks({ nodes: 3 }),
  ];

  test.each(matchers)('%s rejects a value that is not a run', (matcher) => {
    for (const received of nothings) {
      for (const expectation of [expect(received), expect(received).not]) {
        const assert = expectation[matcher].bind(expectation) as (...args: unknown[]) => void;
        const problem = `expect(...).${matcher} requires a Simulation, or the Run that finish() returns`;
        expect(() => {
          assert('n1', []);
        }).toThrow(new TypeError(problem));
      }
    }
  });

  test.each(matchers)('%s rejects a truncated history', (matcher) => {
    const run = observation(history(4).startsTogether(1, 2));
    for (const expectation of [expect(run), expect(run).not]) {
      const assert = expectation[matcher].bind(expectation) as (...args: unknown[]) => void;
      expect(() => {
        assert('n1', []);
      }).toThrow(TypeError);
      expect(() => {
        assert('n1', []);
      }).toThrow(`${matcher} cannot be evaluated: the history is missing 2 events`);
    }
  });
});

test.each(['n6', 'n0', 'N1', '', '1', 'n01', 'all', 4])('rejects the unknown node %j', (name) => {
  const problem = `unknown node ${JSON.stringify(name)}; the cluster has n1 to n5`;
  const asserts = [
    () => {
      expect(told).toHaveJoined(name as string);
    },
    () => {
      expect(told).not.toHaveJoined(name as string);
    },
    () => {
      expect(told).toHaveRemoved(name as string);
    },
    () => {
      expect(told).not.toHaveRemoved(name as string);
    },
    () => {
      expect(told).toHaveRemoved('n1', { by: [name as string] });
    },
    () => {
      expect(told).not.toHaveJoined('n1', { by: ['n1', name as string] });
    },
  ];
  for (const assert of asserts) {
    expect(assert).toThrow(TypeError);
    expect(assert).toThrow(problem);
  }
});

const INVALID_OPTIONS: [object, RegExp][] = [
  ...[NaN, -1, 0.5, Infinity, null].map((within): [object, RegExp] => {
    return [
      { within },
      /^within must be an integer of at least 0, but got (?:NaN|-1|0\.5|Infinity|null)$/,
    ];
  }),
  [{ by: [] }, /^by must be "all", "any" or node names, but got an empty array$/],
];

test.each(INVALID_OPTIONS)('%p is rejected, with and without `not`', (options, problem) => {
  for (const expectation of [expect(told), expect(told).not]) {
    const asserts = [
      () => {
        expectation.toHaveJoined('n1', options);
      },
      () => {
        expectation.toHaveJoined(undefined, options);
      },
      () => {
        expectation.toHaveRemoved('n1', options);
      },
      ...('by' in options
        ? []
        : [
            () => {
              expectation.toReplicate('k', options);
            },
          ]),
    ];
    for (const assert of asserts) {
      expect(assert).toThrow(TypeError);
      expect(assert).toThrow(problem);
    }
  }
});

test('matchers accept an unfinished simulation', () => {
  const sim = simulation(clusterInTicks({ nodes: 3, name: 'mine' }), { seed: 'é' });
  expect(
    messageOf(() => {
      expect(sim).toHaveJoined();
    }),
  ).toContain('Run:      mine, seed é, tick 0');
  expect(sim.runUntil(30)).toHaveJoined();
});

test.each([null, 30, 'all', { witin: 3 }, { by: 3 }])(
  'options such as %j are rejected, with and without `not`',
  (options) => {
    const some = observation(history().startsTogether(1, 2).at(9).crashes(2).at(30).removes(1, 2));
    expect(() => {
      expect(some).toHaveRemoved('n2', options as never);
    }).toThrow(TypeError);
    expect(() => {
      expect(some).not.toHaveRemoved('n2', options as never);
    }).toThrow(TypeError);
    expect(() => {
      expect(some).not.toHaveJoined('n1', options as never);
    }).toThrow(TypeError);
  },
);

test('names the observers that were too late, even if others were in time', () => {
  const story = history().startsTogether(1, 2, 3, 4, 5).at(9).crashes(5).at(20);
  for (const node of [1, 2, 3]) story.removes(node, 5);
  const late = observation(story.at(30).removes(4, 5));
  expect(() => {
    expect(late).toHaveRemoved('n5', { within: 15 });
  }).toThrow('removed too late by n4 (tick 30)');
});

test.each([
  [{ tickMicros: 1000 }, ['within 2 ms', 'at 100 ms', ' ms)', 'seed 1, 1.5 s']],
  [{}, ['within 2 ticks', 'at tick 100', '(tick 1', 'seed 1, tick 1500']],
])('matcher messages use the time unit of a scenario with %j', (unit, texts) => {
  const scenario = clusterInTicks({ nodes: 3, durationTicks: 1500, ...unit });
  const running = simulation(scenario, { seed: '1' }).runUntil(100);
  running.crash('n2');
  const message = messageOf(() => {
    expect(running.finish()).toHaveRemoved('n2', { within: 2 });
  });
  for (const text of texts) expect(message).toContain(text);
});
