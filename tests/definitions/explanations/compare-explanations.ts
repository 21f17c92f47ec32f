/** Compares the explanations of random failures with reruns of the edited file, and with the history. */

import { traitsOfCheck } from '../../../src/scenario/model/check-traits';
import { auditFailure } from '../../support/audit-explanation';
import { sweep } from '../../support/trials';
import { Choices } from '../choices';
import { requireNoDisagreement, requireSeen, seedsUpTo } from '../compare';
import { textOf } from '../logs';
import { type Check, failingScenario } from './failures';
import { Subsets } from './subsets';
import { pinnedScenarioOf } from '../../support/pinned-settings';

/** The number of seeds for each check in `make test-slow`. */
const SLOW_SEEDS = 8;

type Audit = ReturnType<typeof auditFailure>;

/** Finds the claims about the cause that the subsets of the faults contradict. */
function wrongClaims(
  { cause, claims: text, history }: Audit,
  subsets: Subsets,
  check: Check,
): string[] {
  const { steps, others, notNeeded, untested, without } = cause;
  const listed = [...new Set([steps, ...others].flat()), ...notNeeded, ...untested];
  const verdictWithout = (id: string) => subsets.resultWithout(id)?.verdict ?? 'fail';
  const results = /Without (?:it|any one of them), (.*?)\./.exec(text)?.[1];
  const phrases = { pass: 'check passes', unknown: 'no such problem', fail: 'in another way' };
  const [cited = history.length] = subsets.resultWith(subsets.ids)!.evidence;
  // Only a check that fails at one moment can fail later.
  const isMomentary =
    traitsOfCheck(check)!.property === 'safety' || ['outcome', 'noFalseRemovals'].includes(check);
  const failsAsEarly = (kept: readonly string[]) =>
    subsets.fails(kept) && (!isMomentary || subsets.failsBy(kept, history.at(cited - 1)!.time));
  const isExcluded = (id: string) =>
    results!.includes(phrases[verdictWithout(id)]) &&
    !failsAsEarly(subsets.ids.filter((other) => other !== id));
  const claims: (readonly [string, boolean])[] = [
    ['each fault is listed once', listed.toSorted().join() === subsets.ids.toSorted().join()],
    ...[steps, ...others].map(
      (ids) => [`[${ids.join()}] is a minimal failing set`, subsets.isMinimal(ids)] as const,
    ),
    ...without.map(
      ({ step, verdict }) =>
        [`${verdict} without ${step}`, verdict === verdictWithout(step)] as const,
    ),
    [`without a step, ${results}`, results === undefined || steps.every(isExcluded)],
    ...[...text.matchAll(/^Without (?:step|any one of steps) (".*?): (.*)\.$/gm)].flatMap(
      ([line, names, reason]) =>
        names!
          .match(/(?<=")\w+(?=")/g)!
          .map((id) => [line, (subsets.resultWithout(id)?.reason ?? reason) === reason] as const),
    ),
  ];
  return claims.flatMap(([claim, isTrue]) => (isTrue ? [] : `untrue: ${claim}`));
}

/** Explains the failure, and requires everything that one explanation can show. */
function explain(check: Check, subsets: Subsets) {
  const { file, seed, ids } = subsets;
  const audit = auditFailure(pinnedScenarioOf(textOf(file), seed), seed, check);
  const { cause, faults, named, lines } = audit;
  // The step that ends `f1` has an ID such as `f1 heal`.
  const blamed = ids.filter((id) => named.some((name) => name.split(' ')[0] === id));
  const causes = [cause.steps, ...cause.others];
  const report = [textOf(file), ...lines].join('\n');
  const problems = [
    ...wrongClaims(audit, subsets, check),
    ...blamed.flatMap((id) => (causes.flat().includes(id) ? [] : `blames the innocent ${id}`)),
    ...faults,
  ];
  requireNoDisagreement(problems, seed, report);
  return { causes, blamed, report };
}

/** Returns what the case has covered. */
function compare(check: Check, seed: string): string[] {
  const file = failingScenario(check, seed);
  if (file === undefined) return [];
  const subsets = new Subsets(file, seed);
  const { causes, blamed, report } = explain(check, subsets);
  const tempting = subsets.withDecoy(new Choices(seed, `decoy for ${check}`));
  if (tempting === undefined) return [];
  const after = explain(check, tempting);
  const was = JSON.stringify({ causes, blamed });
  const is = JSON.stringify({ causes: after.causes, blamed: after.blamed });
  const changes = was === is ? [] : [`the decoy changes ${was} to ${is}`];
  requireNoDisagreement(changes, seed, `${after.report}\n\nWithout the decoy:\n${report}`);
  const shape = ['no step', 'one step'][causes[0]!.length] ?? 'several steps';
  return [
    check,
    causes.length > 1 ? 'several causes' : shape,
    ...(blamed.length > 0 ? ['blame'] : []),
  ];
}

/**
 * Declares a test for each check and seed, and one that each check has failed both with and without
 * a decoy.
 * @param pinned the seeds that CI runs
 * @param required what else those seeds must cover
 */
export function compareExplanations(
  pinned: Partial<Record<Check, readonly number[]>>,
  required: readonly string[] = [],
): void {
  const seen = new Set<string>();
  afterEach(() => jest.restoreAllMocks());
  for (const [check, own] of Object.entries(pinned)) {
    const seeds = new Set(sweep(seedsUpTo(0, own), seedsUpTo(SLOW_SEEDS)));
    test.each([...seeds])(`${check}, seed %s`, (seed) => {
      for (const each of compare(check as Check, seed)) seen.add(each);
    });
  }
  requireSeen(seen, [...Object.keys(pinned), ...required]);
}
