/** Helpers to shrink failing scenarios and to check that the result is minimal. */

import type { Scenario } from '../../src/scenario/model/scenario';
import { allNodes } from '../../src/host/base/address';
import { drive } from '../../src/run/drive';
import { generateScenario } from '../../src/search/generate/generate-scenario';
import type { FailureIdentity } from '../../src/run/failure-identity';
import { settingsOf } from '../../src/search/shrink/default-settings';
import { shrink } from '../../src/search/shrink/shrink';
import { failureIn, Trials } from '../../src/search/shrink/trials';
import { withNodes } from '../../src/search/shrink/remove-nodes';

/** Adds generated faults to a failing scenario, halving their number until it still fails. */
export function withGeneratedFaults(scenario: Scenario, seed: string): Scenario {
  const { faults: own, durationTicks } = scenario;
  const { faults: all, cluster: generated } = generateScenario(scenario, seed, { beyond: true });
  // The generator may add a spare node, which its steps then name.
  const cluster = { ...scenario.cluster, nodes: generated.nodes, later: generated.later };
  const inTime = all.filter((step) => !('at' in step) || step.at < durationTicks);
  for (let count = inTime.length; count > own.length; count = Math.floor(count / 2)) {
    const faulty = { ...scenario, cluster, faults: inTime.slice(0, count) };
    if (failureIn(faulty, seed) !== undefined) return faulty;
  }
  return scenario;
}

export function shrinkSync(
  scenario: Scenario,
  seed: string,
  failure: FailureIdentity,
  effortMax = Infinity,
) {
  return drive(shrink({ scenario, seed }, failure, { effortMax }));
}

/** Returns the result of a shrinking that a signal stops after a number of candidates. */
export function shrinkUpTo(candidates: number, scenario: Scenario, seed: string) {
  const interrupt = new AbortController();
  // The first report of progress is for the original scenario.
  let reports = 0;
  const update = () => {
    if (reports++ === candidates) interrupt.abort();
  };
  const task = shrink({ scenario, seed }, failureIn(scenario, seed)!, { signal: interrupt.signal });
  return drive(task, { update, stop: () => undefined })!;
}

/**
 * Shrinks a failing scenario and returns the result with the failure.
 * @param written the scenario without what the generator has added
 */
export function shrinkFailure(scenario: Scenario, seed: string, written = scenario) {
  const failure = failureIn(scenario, seed);
  if (failure === undefined) throw new Error(`${scenario.name} does not fail with seed ${seed}`);
  const { scenario: smallest, isMinimal } = drive(
    shrink({ scenario, seed }, failure, { written }),
  )!;
  return { failure, smallest, isMinimal };
}

/** Lists the fault steps, operations and nodes that can be removed without changing the failure. */
export function removableParts(
  smallest: Scenario,
  seed: string,
  failure: FailureIdentity,
): string[] {
  const { faults, cluster, workload } = smallest;
  const operations = 'operations' in workload ? workload.operations : [];
  const without = new Map<string, () => Scenario>();
  for (const step of faults) {
    without.set(step.id, () => ({ ...smallest, faults: faults.filter((each) => each !== step) }));
  }
  for (const step of operations) {
    const others = operations.filter((each) => each !== step);
    without.set(step.id, () => ({
      ...smallest,
      workload: { ...workload, operations: others },
    }));
  }
  const { explicit, without: withOnly } = settingsOf(smallest);
  // A node is needed too if its removal makes a needed step or setting unnecessary.
  const withoutOnePart = [
    ...faults.map(({ id }) => without.get(id)!),
    ...explicit.map((path) => () => withOnly(explicit.filter((each) => each !== path))),
  ];
  for (const node of allNodes(cluster.nodes)) {
    const others = allNodes(cluster.nodes).filter((each) => each !== node);
    const make = () => withNodes(smallest, others);
    const isSpared = (lesser: () => Scenario) =>
      isTaken(() => withNodes(lesser(), others)) && !isTaken(lesser);
    if (isTaken(make) && !withoutOnePart.some(isSpared)) without.set(`n${node}`, make);
  }
  return [...without].filter(([, make]) => isTaken(make)).map(([what]) => what);

  function isTaken(make: () => Scenario): boolean {
    return drive(new Trials(smallest, seed, failure).attempt(make));
  }
}
