/** Determines which link, clock and disk faults were active at a given event. */

import type { RunRecord } from '../../history/run';
import type { ResolvedFault } from '../../scenario/model/fault-plan';
import { hasEffect } from '../../scenario/model/fault-traits';
import { cutBetween, type LinkRule } from '../../simulation/network/links';
import { filterOf } from '../../simulation/network/message-filter';
import { machinesOf, nodesIn } from '../../analysis/state/fault-steps';
import { faultTimeline } from '../../analysis/state/fault-timeline';
import type { Moment } from '../format/times';

interface StepSpan {
  readonly step: ResolvedFault;
  /** The link rules that the step adds. Only network faults have any. */
  readonly rules: readonly LinkRule[];
  readonly start: Moment;
  readonly end: Moment | undefined;
}

export class ActiveFaults {
  private readonly spans: readonly StepSpan[];

  /** @param changes when each step took effect, by step id */
  constructor(
    plan: Pick<RunRecord['plan'], 'faults'>,
    private readonly changes: ReadonlyMap<string, Moment>,
  ) {
    const applied = plan.faults.filter(({ id }) => changes.has(id));
    this.spans = faultTimeline(applied).map(({ step, endedBy }) => {
      const end = endedBy && changes.get(endedBy.id);
      return { step, rules: rulesOf(step), start: changes.get(step.id)!, end };
    });
  }

  /** Returns when a fault step took effect, or undefined if it had not by the end of the replay. */
  changeOf(step: ResolvedFault): Moment | undefined {
    return this.changes.get(step.id);
  }

  /**
   * Returns the injected faults that were active just before an event, in the order of the run's
   * fault plan.
   */
  before(event: number): ResolvedFault[] {
    return this.activeAt(event).map(({ step }) => step);
  }

  /**
   * Returns the active fault steps that affect the given nodes. A link fault counts only if both
   * ends of the link are among the nodes, unless only one node is given.
   */
  affecting(event: number, nodes: readonly number[]): ResolvedFault[] {
    return this.activeAt(event)
      .filter((active) => affects(active, nodes))
      .map(({ step }) => step);
  }

  /**
   * Returns when each fault that affects the given nodes began and ended, oldest first.
   * @param nodes undefined for all nodes
   */
  spansAffecting(nodes: readonly number[] | undefined): StepSpan[] {
    return this.spans.filter((span) => nodes === undefined || affects(span, nodes));
  }

  private activeAt(event: number): StepSpan[] {
    return this.spans.filter(
      ({ start, end }) => start.id < event && event <= (end?.id ?? Infinity),
    );
  }
}

function affects({ step, rules }: StepSpan, nodes: readonly number[]): boolean {
  const isAmong = (address: number) => nodes.includes(address);
  const isEnd = (end: LinkRule['from']) => end === 'all' || end.some(isAmong);
  const isTouched = ({ from, to }: LinkRule) =>
    new Set(nodes).size === 1 ? isEnd(from) || isEnd(to) : isEnd(from) && isEnd(to);
  if (hasEffect(step, 'load')) return !('slow' in step) || nodesIn(step.slow).some(isAmong);
  return rules.some(isTouched) || machinesOf(step).some(isAmong);
}

function rulesOf(step: ResolvedFault): LinkRule[] {
  if ('partition' in step) {
    return cutBetween(step.partition.map(nodesIn), step.oneWay === true);
  }
  if (!hasEffect(step, 'links')) return [];
  const end = (target: typeof step.from) => (target === undefined ? 'all' : nodesIn(target));
  return [{ ...step.link, from: end(step.from), to: end(step.to), ...filterOf(step) }];
}
