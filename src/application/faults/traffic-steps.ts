/** The steps that change the network or the load, and `heal`, which ends them. */

import { type Address, isClient, nodeName } from '../../host/base/address';
import type { Action, FaultStep } from '../../scenario/model/fault-plan';
import { cutBetween, type LinkRule } from '../../simulation/network/links';
import { filterOf } from '../../simulation/network/message-filter';
import { LinkChanges } from './link-changes';
import { LoadFactors, type Scalable } from './load-factors';
import { MessageOperations } from './message-operations';
import { StepExecutor, type StepOf } from './step-executor';
import type { Occurrence } from './step-scheduler';

export class TrafficSteps extends StepExecutor {
  /** The clients of the workload, if it has any. They are created after the injector. */
  clients: Scalable | undefined;
  private readonly changes = new LinkChanges();
  private readonly loads = new LoadFactors();
  private operations: MessageOperations | undefined;

  /** The network has known of the loss since the step was scheduled. */
  lose({ lose }: StepOf<'lose'>): Action {
    return { lose };
  }

  partition(step: StepOf<'partition'>, occurrence: Occurrence): Action | undefined {
    const { oneWay = false } = step;
    const taken = new Set<Address>();
    // If several sides of the partition select the same node, assign the node to the first of them.
    const groups = step.partition.map((target) => {
      const group = this.targets.nodesOf(target, step.id).filter((node) => !taken.has(node));
      for (const node of group) taken.add(node);
      return group;
    });
    const names = groups.map((group) => group.map(nodeName));
    if (!this.guard.allows({ kind: 'partition', groups: names })) return undefined;
    const text = names.map((group) => group.join(' ')).join(' | ');
    this.changeLinks(
      cutBetween(groups, oneWay),
      step,
      occurrence,
      `${oneWay ? 'one way ' : ''}cut ${text}`,
    );
    const partition = groups.map((nodes) => ({ nodes }));
    return { partition, ...(step.oneWay === undefined ? {} : { oneWay }) };
  }

  link(step: StepOf<'link'>, occurrence: Occurrence): Action | undefined {
    const { link, from, to, id } = step;
    const senders = from === undefined ? undefined : this.targets.nodesOf(from, id);
    const receivers = to === undefined ? undefined : this.targets.nodesOf(to, id);
    const ends = { from: senders?.map(nodeName), to: receivers?.map(nodeName) };
    if (!this.guard.allows({ kind: 'link', ...ends })) return undefined;
    if (step.operations !== undefined) this.operations ??= MessageOperations.attachTo(this.kernel);
    const filter = filterOf(step);
    const rule: LinkRule = { ...link, from: senders ?? 'all', to: receivers ?? 'all', ...filter };
    this.changeLinks([rule], step, occurrence, `links ${JSON.stringify(rule)}`);
    return {
      link,
      ...(senders === undefined ? {} : { from: { nodes: senders } }),
      ...(receivers === undefined ? {} : { to: { nodes: receivers } }),
      ...filter,
    };
  }

  slow(step: StepOf<'slow'>, occurrence: Occurrence): Action {
    const { factor } = step;
    const nodes = this.targets.nodesOf(step.slow, step.id).filter((node) => !isClient(node));
    const cpus = nodes.map((node) => this.kernel.cpuOf(node)!);
    this.idle.watch(occurrence.id, occurrence.step, this.loads.add(occurrence.id, factor, cpus));
    const text = `slow ${nodes.map(nodeName).join(' ')} by ${factor}`;
    this.beginHealable([occurrence.id], step.for, occurrence, text);
    return { slow: { nodes }, factor };
  }

  surge(step: StepOf<'surge'>, occurrence: Occurrence): Action {
    const { id } = occurrence;
    const { surge } = step;
    this.idle.watch(id, occurrence.step, this.loads.add(id, surge, [this.clients!]));
    this.beginHealable([id], step.for, occurrence, `surge by ${surge}`);
    return { surge };
  }

  heal({ heal }: StepOf<'heal'>, { id }: Occurrence): Action | undefined {
    const rules = this.changes.end(heal);
    if (rules.length === 0) return undefined;
    for (const rule of rules) {
      this.idle.unwatch(rule);
      if (!this.loads.remove(rule)) this.kernel.net.removeRule(rule);
    }
    this.kernel.changed(0, id, `heal ${heal}`);
    return { heal };
  }

  private changeLinks(
    rules: readonly LinkRule[],
    step: FaultStep & { readonly for?: number },
    occurrence: Occurrence,
    text: string,
  ): void {
    const names = rules.map((_, i) => `${occurrence.id} / ${i + 1}`);
    const { net } = this.kernel;
    for (const [i, rule] of rules.entries()) {
      const name = names[i]!;
      net.addRule(name, { ...rule, step: occurrence.id });
      this.idle.watch(name, occurrence.step, () => net.hasMatched(name));
    }
    this.beginHealable(names, step.for, occurrence, text);
  }

  /** Records a fault that lasts for `ticks`, or until a `heal` step removes its named rules. */
  private beginHealable(
    names: string[],
    ticks: number | undefined,
    { id, at }: Occurrence,
    text: string,
  ): void {
    this.changes.add(id, names);
    this.kernel.changed(0, id, text);
    if (ticks !== undefined) this.scheduler.queue({ id: `${id} heal`, at: at + ticks, heal: id });
  }
}
