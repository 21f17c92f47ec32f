import { validateScenario } from '../../../src/scenario/builder/cluster';
import { InputError } from '../../../src/common/input-error';
import { scenarioValidatorWith } from '../../../src/scenario/validate/saved-scenario';
import { COURSE_SCENARIOS, quiet, shipped } from '../../support/course-runs';
import { EVERY_ACTION } from '../../support/every-action';
import { EVERY_STORE_SETTING } from '../../support/every-store-setting';
import { throughJson } from '../../support/random-plans';
import { PROTOCOLS } from '../../../src/membership/protocols';

const all = [
  ...COURSE_SCENARIOS.map((name) => [name, shipped(name)] as const),
  ['a scenario with every action', EVERY_ACTION] as const,
  ['a scenario with every store setting', EVERY_STORE_SETTING] as const,
  ['a scenario without faults', quiet(3, 50)] as const,
];

test.each(all)('%s is valid after a JSON round trip', (_, scenario) => {
  const copy = throughJson(scenario);
  scenarioValidatorWith(PROTOCOLS)(copy, 'it');
  validateScenario(copy);
});

function problemWith(change: (scenario: Record<string, unknown>) => void): string {
  const copy = throughJson(EVERY_ACTION) as unknown as Record<string, unknown>;
  change(copy);
  try {
    scenarioValidatorWith(PROTOCOLS)(copy, 'it');
    return '';
  } catch (error) {
    expect(error).toBeInstanceOf(InputError);
    return (error as Error).message;
  }
}

const step = (more: object) => (scenario: Record<string, unknown>) => {
  scenario['faults'] = [{ id: 'x', ...more }];
};

test.each([
  [(s: Record<string, unknown>) => delete s['name'], 'it.name: is missing: expected a string'],
  [(s: Record<string, unknown>) => (s['durationTicks'] = 1.5), 'it.durationTicks: cannot be 1.5: '],
  [
    (s: Record<string, unknown>) => (s['disk'] = []),
    'it.disk: cannot be a list: expected an object',
  ],
  [
    (s: Record<string, unknown>) => (s['faults'] = {}),
    'it.faults: cannot be an object: expected a list',
  ],
  [
    (s: Record<string, unknown>) => (s['extra'] = 1),
    'it.extra: unknown field, expected one of name, tickMicros',
  ],
  [(s: Record<string, unknown>) => (s['workload'] = {}), 'it.workload: needs exactly one of '],
  [step({ at: 1 }), 'it.faults[0]: needs exactly one of crash, start, '],
  [step({ at: 1, crash: { draw: 'one' }, heal: 'y' }), 'it.faults[0]: needs exactly one of '],
  [step({ crash: { draw: 'one' } }), 'it.faults[0]: needs exactly one of at, every, when'],
  [
    step({ at: 1, crash: { draw: 'two' } }),
    'it.faults[0].crash.draw: cannot be "two": expected one or half',
  ],
  [
    step({ at: 1, crash: { replica: 'primary' } }),
    'it.faults[0].crash.of: is missing: expected a string',
  ],
  [
    step({ at: 1, crash: { draw: 'one' }, restart: 1 }),
    'it.faults[0].restart: unknown field, expected one of id, announce, ranges, during, at, crash, restartAfter, wipe, unsynced',
  ],
  [
    step({ at: 1, link: { delay: { distribution: 'x' } } }),
    'link.delay.distribution: cannot be "x"',
  ],
  [
    step({ at: 1, link: { loss: null } }),
    'it.faults[0].link.loss: cannot be null: expected a number from 0 to 1',
  ],
])('reports the path of an invalid field: %#', (change, expected) => {
  expect(problemWith(change)).toContain(expected);
});
