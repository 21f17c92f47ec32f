/** Checks that the invariants of a plug-in, or of the built-in node, held throughout a run. */

import {
  nothingToCheck,
  pass,
  type RawVerdict,
  reportProblems,
  type Problem,
} from '../../history/verdict';
import { nodeName } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { propertiesOf } from '../../scenario/model/cluster-plugins';
import { hasBuiltInInvariants, hasPlugins } from '../../scenario/model/under-test';
import { formatTime } from '../../common/time-format';
import { abbreviatePadding } from '../../scenario/values/value-padding';

const CHECK = 'invariants';

export class Invariants implements EventSink {
  readonly kinds = ['invariantViolated'] as const;
  readonly problems: Problem[] = [];
  private readonly evidence: number[] = [];

  constructor(private readonly scenario: Scenario) {}

  on({ id, time, node, data }: ViewFor<Invariants>): void {
    const { name, detail } = data;
    const suffix = detail === '' ? '' : `: ${JSON.stringify(abbreviatePadding(detail))}`;
    const description = `${nodeName(node)} violated ${name} at ${formatTime(time, this.scenario.tickMicros)}${suffix}`;
    this.problems.push({ code: 'violated', site: name, description });
    this.evidence.push(id);
  }

  verdict(): RawVerdict {
    const { problems, evidence, scenario } = this;
    if (problems.length > 0) return reportProblems(CHECK, 'fail', problems, evidence);
    if (hasBuiltInInvariants(scenario.cluster))
      return pass(CHECK, 'the invariants of the built-in node always held');
    if (!hasPlugins(scenario.cluster) && scenario.cluster.preset === undefined)
      return nothingToCheck(
        CHECK,
        'invariants; the built-in node has them only with `preset: production`',
      );
    const names = propertiesOf(scenario.cluster, CHECK);
    if (names.length === 0) return nothingToCheck(CHECK, 'plug-in with invariants');
    return pass(CHECK, `${names.join(', ')} always held`);
  }
}
