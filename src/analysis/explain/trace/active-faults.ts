/** Determines which link, clock and disk faults were active at a given event. */

import type { RunRecord } from '../../../history/run';
import type { ResolvedFault } from '../../../scenario/model/fault-plan';
import { cutBetween, type LinkRule, type LinkSettings } from '../../../simulation/network/links';
import {
  type FilteredMessage,
  filterOf,
  matchesFilter,
} from '../../../simulation/network/message-filter';
import { nodesIn } from './fault-steps';
import type { Moment } from '../format/times';

/**
 * An active injected fault and the link rules that it adds. Only network faults have link rules.
 */
interface ActiveStep {
  readonly step: ResolvedFault;
  readonly rules: readonly LinkRule[];
}

interface StepSpan {
  readonly step: ResolvedFault;
  readonly start: Moment;
  readonly end: Moment | undefined;
}

type Link = { readonly from: number; readonly to: number } & Partial<FilteredMessage>;

export class ActiveFaults {
  /** The active steps, by the number of steps that have taken effect. Lookups repeat per message. */
  private readonly active = new Map<number, ActiveStep[]>();

  /** @param changes when each step took effect, by step id */
  constructor(
    private readonly plan: Pick<RunRecord['plan'], 'faults'>,
    private readonly changes: ReadonlyMap<string, Moment>,
  ) {}

  /** Returns the faults of a finished run, for callers that know no event IDs. */
  static atEndOf(plan: Pick<RunRecord['plan'], 'faults'>): ActiveFaults {
    const starts = plan.faults.map(({ id, at }) => [id, { id: 0, time: at }] as const);
    return new ActiveFaults(plan, new Map(starts));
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
    const applied = this.plan.faults.filter(({ id }) => this.changes.has(id));
    return applied.flatMap((step, i) => {
      if ('heal' in step || isHealthyDisk(step)) return [];
      if (nodes !== undefined && !affects({ step, rules: rulesOf(step) }, nodes)) return [];
      const ending = applied.slice(i + 1).find((later) => isEndedBy(step, later));
      return { step, start: this.changeOf(step)!, end: ending && this.changeOf(ending) };
    });
  }

  /** Returns the step that held a message or, failing that, the one that set its latency. */
  findHoldOrDelay(link: Link, message: number): ResolvedFault | undefined {
    const holding = this.findLinkRule('hold', link, message);
    return (holding?.rule.hold === true ? holding : this.findLinkRule('delay', link, message))
      ?.step;
  }

  /** Returns the steps that cut a link between two of the nodes and have not been healed. */
  cutsAmong(nodes: readonly number[]): ResolvedFault[] {
    const isEnd = (end: LinkRule['from']) =>
      end === 'all' || end.some((each) => nodes.includes(each));
    const isCut = ({ cut, from, to }: LinkRule) => cut === true && isEnd(from) && isEnd(to);
    return this.activeAt(Infinity)
      .filter(({ rules }) => rules.some(isCut))
      .map(({ step }) => step);
  }

  /**
   * Finds the injected fault and link rule that set a link property, such as loss or delay, for a
   * message. If several active rules match, the last one wins.
   */
  findLinkRule(
    setting: keyof LinkSettings,
    link: Link,
    message: number,
  ): { readonly step: ResolvedFault; readonly rule: LinkRule } | undefined {
    const has = (end: LinkRule['from'], node: number) => end === 'all' || end.includes(node);
    const deciding = this.activeAt(message).flatMap(({ step, rules }) =>
      rules
        .filter((rule) => rule[setting] !== undefined)
        .filter(({ from, to }) => has(from, link.from) && has(to, link.to))
        .filter((rule) => matchesFilter(link, rule))
        .map((rule) => ({ step, rule })),
    );
    return deciding.at(-1);
  }

  /** Returns when a network fault was healed, or undefined if it never was. */
  healOf(step: ResolvedFault): Moment | undefined {
    const heal = this.plan.faults.find((later) => 'heal' in later && isEndedBy(step, later));
    return heal && this.changeOf(heal);
  }

  private activeAt(event: number): ActiveStep[] {
    let applied = 0;
    for (const { id } of this.changes.values()) applied += Number(id < event);
    const active = this.active.get(applied) ?? this.findActive(event);
    this.active.set(applied, active);
    return active;
  }

  private findActive(event: number): ActiveStep[] {
    let active: ActiveStep[] = [];
    for (const step of this.plan.faults) {
      const change = this.changes.get(step.id);
      if (change === undefined || change.id >= event) continue;
      active = active.filter((earlier) => !isEndedBy(earlier.step, step));
      if (!('heal' in step) && !isHealthyDisk(step)) active.push({ step, rules: rulesOf(step) });
    }
    return active;
  }
}

function affects({ step, rules }: ActiveStep, nodes: readonly number[]): boolean {
  const isAmong = (address: number) => nodes.includes(address);
  const isEnd = (end: LinkRule['from']) => end === 'all' || end.some(isAmong);
  const isTouched = ({ from, to }: LinkRule) =>
    new Set(nodes).size === 1 ? isEnd(from) || isEnd(to) : isEnd(from) && isEnd(to);
  return rules.some(isTouched) || machinesOf(step).some(isAmong);
}

function rulesOf(step: ResolvedFault): LinkRule[] {
  if ('partition' in step) {
    return cutBetween(step.partition.map(nodesIn), step.oneWay === true);
  }
  if (!('link' in step)) return [];
  const end = (target: typeof step.from) => (target === undefined ? 'all' : nodesIn(target));
  return [{ ...step.link, from: end(step.from), to: end(step.to), ...filterOf(step) }];
}

/** Returns the nodes whose clock or disk a step changed. */
function machinesOf(step: ResolvedFault): readonly number[] {
  if ('clock' in step) return nodesIn(step.clock);
  return 'disk' in step ? nodesIn(step.disk) : [];
}

/** Disk settings that persist until a later step overrides them. */
const DISK_SETTINGS = ['slowTicks', 'slowSyncTicks', 'stallTicks', 'fails', 'full'] as const;

function isEndedBy(earlier: ResolvedFault, step: ResolvedFault): boolean {
  if ('heal' in step) return earlier.id === step.heal || earlier.id.startsWith(`${step.heal} #`);
  // A disk fault ends when a later step overrides all of its settings on all of its nodes.
  if (!('disk' in step) || !('disk' in earlier)) return false;
  const isOverridden =
    DISK_SETTINGS.every((name) => earlier[name] === undefined || step[name] !== undefined) &&
    earlier.rot === undefined;
  return isOverridden && nodesIn(earlier.disk).every((node) => nodesIn(step.disk).includes(node));
}

function isHealthyDisk(step: ResolvedFault): boolean {
  if (!('disk' in step) || step.rot !== undefined) return false;
  const { slowTicks = 0, slowSyncTicks = 0, stallTicks = 0, fails = [], full = false } = step;
  return slowTicks + slowSyncTicks + stallTicks === 0 && fails.length === 0 && !full;
}
