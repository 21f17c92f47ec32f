/** Checks that the invariants of a custom store held throughout a run. */

import {
  nothingToCheck,
  pass,
  type RawVerdict,
  reportProblems,
  type Problem,
} from '../../history/verdict';
import { nodeName } from '../../node/base/address';
import type { EventSink, ViewFor } from '../../node/base/events';
import { storeBehind } from '../../node/custom-store/attached-store';
import type { Scenario } from '../../scenario/model/scenario';

const CHECK = 'invariants';

export class Invariants implements EventSink {
  readonly kinds = ['invariantViolated'] as const;
  private readonly problems: Problem[] = [];
  private readonly evidence: number[] = [];

  constructor(private readonly scenario: Scenario) {}

  on({ id, time, node, data }: ViewFor<Invariants>): void {
    const { name, detail } = data;
    const suffix = detail === '' ? '' : `: ${JSON.stringify(detail)}`;
    const description = `${nodeName(node)} violated ${name} at tick ${time}${suffix}`;
    this.problems.push({ code: 'violated', site: name, description });
    this.evidence.push(id);
  }

  verdict(): RawVerdict {
    const { problems, evidence, scenario } = this;
    if (problems.length > 0) return reportProblems(CHECK, 'fail', problems, evidence);
    const names = Object.keys(storeBehind(scenario.cluster.customStore)?.invariants ?? {});
    if (names.length === 0) return nothingToCheck(CHECK, 'custom store with invariants');
    return pass(CHECK, `${names.join(', ')} always held`);
  }
}
