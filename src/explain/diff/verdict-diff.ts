/** Finds the checks whose verdicts differ between two runs. */

import type { RunChecks } from '../../analysis/checks/run-checks';
import type { Verdict } from '../../history/verdict';

type Finished = ReturnType<RunChecks['finish']>;

const VERDICT_LABELS: Readonly<Record<Verdict['verdict'], string>> = {
  pass: 'passed',
  fail: 'failed',
  unknown: 'was undecided',
};

/** Returns one line per difference: `viewsAgree passed in A, failed in B: <reason>`. */
export function differingVerdicts(a: Finished, b: Finished): string[] {
  const ofA = byName(a);
  const ofB = byName(b);
  return [...new Set([...ofA.keys(), ...ofB.keys()])].flatMap((name) => {
    const inA = ofA.get(name);
    const inB = ofB.get(name);
    if (inA?.verdict === inB?.verdict) return [];
    const worse = [inA, inB].find((verdict) => verdict !== undefined && verdict.verdict !== 'pass');
    const why = worse === undefined ? '' : `: ${worse.reason}`;
    const check = (inA ?? inB)!.check;
    return [`${check} ${formatVerdict(inA)} in A, ${formatVerdict(inB)} in B${why}`];
  });
}

function formatVerdict(verdict: Verdict | undefined): string {
  return verdict === undefined ? 'was not run' : VERDICT_LABELS[verdict.verdict];
}

/**
 * Maps `<check> <n>` to the nth verdict of that check. Includes the scenario's own checks, and the
 * default checks that the scenario does not list itself.
 */
function byName({ verdicts, expected }: Finished): Map<string, Verdict> {
  const own = expected.map(({ verdict }) => verdict);
  const common = verdicts.filter(({ check }) => !own.some((one) => one.check === check));
  const named = new Map<string, Verdict>();
  for (const verdict of [...own, ...common]) {
    let n = 1;
    while (named.has(`${verdict.check} ${n}`)) n++;
    named.set(`${verdict.check} ${n}`, verdict);
  }
  return named;
}
