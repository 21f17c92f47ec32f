import { createApplication } from '../../../src/application/create-application';
import { RunChecks } from '../../../src/analysis/checks/run-checks';
import { Ancestry } from '../../../src/explain/trace/ancestry';
import { formatRunDiff, type DivergencePoint } from '../../../src/explain/diff/run-diff';
import { OutcomeDiff, type Side } from '../../../src/explain/diff/outcome-diff';
import { differingVerdicts } from '../../../src/explain/diff/verdict-diff';
import { FingerprintTrail } from '../../../src/explain/diff/fingerprint-trail';
import type { Scenario } from '../../../src/index';
import { eventsOf } from '../../support/course-runs';
import { runWith } from '../../support/random-plans';

export function trailOf(scenario: Scenario, seed: string, upTo: number) {
  const application = createApplication(scenario, seed);
  const { fingerprint } = application.kernel.log;
  const trail = new FingerprintTrail(fingerprint, 0, upTo);
  application.kernel.subscribe(trail);
  application.advance();
  return trail;
}

/** Returns the lines that `diff` prints for two runs. */
export function compared(a: Scenario, b: Scenario, seed: string): string[] {
  const upTo = Math.max(eventsOf(a, seed).length, eventsOf(b, seed).length);
  const id = trailOf(a, seed, upTo).firstDifference(trailOf(b, seed, upTo));
  const consequences = new OutcomeDiff();
  const finished: ReturnType<RunChecks['finish']>[] = [];
  const look = (side: Side, scenario: Scenario): DivergencePoint => {
    const ancestry = new Ancestry(id, 0);
    const checks = new RunChecks(scenario);
    const run = runWith(scenario, seed, [
      ancestry,
      consequences.sinkFor(side, id),
      ...checks.sinks,
    ]);
    finished.push(checks.finish(run));
    const { plan } = run;
    const chain = ancestry.event === undefined ? [] : ancestry.chain().map((one) => `cause ${one}`);
    return { event: ancestry.event, chain, plan };
  };
  const sides = { a: look('a', a), b: look('b', b) };
  const title = `Comparing A with B, ${'long '.repeat(60)}`;
  const checks = differingVerdicts(finished[0]!, finished[1]!);
  return formatRunDiff(title, id, sides, consequences, checks);
}
