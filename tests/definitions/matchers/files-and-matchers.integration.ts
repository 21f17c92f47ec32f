/** A check is valid, and has the same verdict, whether a file lists it or a test calls its matcher. */

import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import { InputError } from '../../../src/common/input-error';
import type { Verdict } from '../../../src/history/verdict';
import { simulation } from '../../../src/index';
import { readYaml } from '../../../src/scenario/formats/yaml/read';
import { CHECK_TRAITS } from '../../../src/scenario/model/check-traits';
import { type Document, isValid } from '../../support/random-scenarios';
import { scaledTrials } from '../../support/trials';
import { scenarioOf } from '../../support/yaml-files';
import { Choices } from '../choices';
import { requireNoDisagreement, requireSeen, seedsUpTo } from '../compare';
import type { Answer, CheckName } from '../definition';
import { textOf } from '../logs';
import { wildScenario } from '../wild-scenarios';
import { failureOf } from './call-matcher';

type Check = readonly [name: CheckName, options: Document];

const NAMES = (Object.keys(CHECK_TRAITS) as CheckName[]).filter((name) => name !== 'assertion');

/** Returns every check with random options, in the syntax of a file. Some options are invalid. */
function randomChecks(random: Choices): Check[] {
  const time = () => random.pick(['0s', '15ms', '200ms', '2s', '5s', '25s']);
  const deadline = () =>
    random.maybe(60, { within: time(), ...random.maybe(20, { after: 'lastFault' }) });
  const moment = () => random.pick(['0s', '1s', '2s', '4s', '1h']);
  const node = () => random.pick(['n1', 'n2', 'n3', 'n4', 'n6', 'c1']);
  const options: Partial<Record<CheckName, Document>> = {
    viewsAgree: deadline(),
    failedRemoved: deadline(),
    ringChangesFinish: { ...deadline(), healthyOnly: random.chance(50) },
    replicated: { ...deadline(), ...random.maybe(50, { copies: random.between(0, 4) }) },
    replicasAgree: deadline(),
    goesQuiet: deadline(),
    recovers: random.maybe(60, { within: time() }),
    noFalseRemovals: random.maybe(50, { except: [node()], atMost: random.between(0, 2) }),
    linearizable: { conditions: random.chance(50) },
    availability: {
      atLeast: `${random.between(50, 102)}%`,
      ...random.maybe(50, { from: moment(), to: moment() }),
    },
    messageLoad: { atMost: `${random.between(0, 40)}/${random.pick(['s', '300ms', '15ms'])}` },
    detectionTime: { ...random.maybe(70, { first: time() }), ...random.maybe(70, { all: time() }) },
    disseminationTime: { atMost: time() },
    falseSuspicions: { atMost: random.between(0, 3) },
    conforms: { rule: 'keptOnReturn', node: 'n2', atMost: 1 },
    outcome: { operation: 'op1', is: random.pick(['ok', 'fail', 'unknown']) },
    sometimes: {
      event: random.pick(['crashed', 'suspected', 'lost']),
      ...random.maybe(50, { node: node() }),
      ...random.maybe(40, random.pick([{ member: node() }, { key: 'k1' }])),
    },
  };
  return NAMES.map((name) => [name, options[name] ?? {}]);
}

function isAccepted(file: Document): boolean {
  if (!isValid(file)) return false;
  const { warnings } = readYaml('x.yaml', new TextEncoder().encode(textOf(file)));
  return !warnings.some((warning) => warning.includes('expect[0].sometimes'));
}

/** Returns the matcher's answer, or its message if that lacks the expected reason. */
function answerOfMatcher(run: object, [name, options]: Check, reason = ''): string {
  try {
    const [plain, negated] = [false, true].map((isNot) => failureOf(run, isNot, name, [options]));
    const message = plain ?? negated ?? 'passes both with and without .not';
    if (!message.includes(reason)) return `not because "${reason}":\n${message}\n`;
    return plain === undefined ? 'pass' : negated === undefined ? 'fail' : 'unknown';
  } catch (error) {
    if (error instanceof InputError) return 'invalid';
    throw error;
  }
}

/** In a file, `sometimes` always passes, and a search looks at its evidence. */
function answerOfFile({ check, verdict, evidence }: Verdict): Answer {
  return check === 'sometimes' && evidence.length === 0 ? 'fail' : verdict;
}

const seen = new Set<string>();

/** `replicated` asks for more copies than there are nodes. */
const EXCESS_COPIES_SEED = 1024;
/** A matcher replays the run up to a tick between the start of a spare and its `addOwner`. */
const WAITING_SPARE_SEED = 1293;
/** A matcher is called after a slow link has healed, and before its last messages arrive. */
const DRAINING_SEED = 1349;
const PINNED_SEEDS = [EXCESS_COPIES_SEED, WAITING_SPARE_SEED, DRAINING_SEED];

test.each(seedsUpTo(scaledTrials(24), PINNED_SEEDS))('seed %s', (seed) => {
  const random = new Choices(seed, 'files and matchers');
  const file = wildScenario(seed);
  const listing = (all: readonly Check[]) => ({
    ...file,
    expect: all.map(([name, options]) => ({ [name]: options })),
  });
  const checks = randomChecks(random);
  const valid = checks.filter((check) => isAccepted(listing([check])));
  const text = textOf(listing(valid));
  const scenario = scenarioOf(text, seed);
  // Without all events, a matcher has to run the scenario again, which is slower.
  const events = random.chance(25) ? 'outcomes' : 'messages';
  const sim = simulation(scenarioOf(textOf(file), seed), { seed, events });
  const middle = random.between(1, Math.min(scenario.durationTicks, 8e6 / scenario.tickMicros!));
  const disagreements = [middle, scenario.durationTicks].flatMap((durationTicks) => {
    const { expected } = runAsWritten({ ...scenario, durationTicks }, { seed });
    sim.runUntil(durationTicks);
    return checks.flatMap((check) => {
      const listed = expected[valid.indexOf(check)];
      const inFile = listed === undefined ? 'invalid' : answerOfFile(listed.verdict);
      const asMatcher = answerOfMatcher(sim, check, listed?.verdict.reason);
      seen.add(`${events}: ${inFile}`);
      if (listed !== undefined) seen.add(check[0]);
      if (inFile === asMatcher) return [];
      return `${JSON.stringify(check)} at tick ${durationTicks}: ${inFile} in a file, but ${asMatcher} as a matcher`;
    });
  });
  requireNoDisagreement(disagreements, seed, text);
});

requireSeen(seen, [
  ...NAMES,
  ...['pass', 'fail', 'unknown', 'invalid'].flatMap((answer) => [
    `outcomes: ${answer}`,
    `messages: ${answer}`,
  ]),
]);
