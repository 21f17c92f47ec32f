/** The strategies that choose the order of messages. Each finds bugs that the other is slow to find. */

import type { Pending } from '../../application/schedule/stepper';
import { nodeOfStep, type Step } from '../../scenario/parts/schedule';
import { Strategy } from './strategy';
import { isSegmentKind } from '../../host/base/segment';

/** Selects messages. An empty field matches all. */
interface Gate {
  kind: string;
  readonly from: number;
  readonly to: number;
  /** The sender or the receiver. */
  readonly end: number;
}

/** Messages arrive in random order, except that up to three kinds or links wait for some stimuli. */
class Gates extends Strategy {
  private readonly busy = this.rate(0.005, 0.32);
  private readonly change = this.rate(0.04, 0.64);
  private readonly stray = this.rate(0.0125, 0.4);
  private readonly roundsMax = this.rate(2, 32);
  private readonly gates = [this.gate(), this.gate(), this.gate()].slice(this.below(4));
  private round = 0;

  protected choose(): Step | undefined {
    const { gates, round } = this;
    let chosen: Pending | undefined;
    let ready = 0;
    // A message's mark is the round from which it may arrive.
    for (const each of this.stepper.waiting) {
      if (each.mark < 0) each.mark = this.waits(each) ? round + 1 + this.below(this.roundsMax) : 0;
      if (each.mark <= round && (ready++ === 0 || this.below(ready) === 0)) chosen = each;
    }
    const delivery = chosen && !this.chance(this.busy) ? this.deliver(chosen) : undefined;
    if (delivery !== undefined) return delivery;
    this.round++;
    if (gates.length > 0 && this.chance(this.change)) gates[this.below(gates.length)] = this.gate();
    return this.stimulus();
  }

  private waits(message: Pending): boolean {
    const { kind, from, node } = message;
    if (this.isLeftOver(message)) return this.chance(0.8);
    for (const gate of this.gates) {
      // Only a run shows which names segments have, so such a gate adopts one that it meets.
      if (message.isSegment && isSegmentKind(gate.kind) && this.chance(0.3)) gate.kind = kind;
      const isOnLink = (gate.from || from) === from && (gate.to || node) === node;
      const isOfKind = gate.kind === '' ? from !== node : gate.kind === kind;
      if (isOnLink && isOfKind && ((gate.end || from) === from || gate.end === node)) return true;
    }
    return this.chance(from === node ? this.stray * 0.25 : this.stray);
  }

  private gate(): Gate {
    const node = () => 1 + this.below(this.stepper.settings.nodes);
    const fields = this.chance(0.25) ? 0 : 1 + this.below(7);
    return {
      kind: fields & 1 ? this.oneOf(this.limits.kinds) : '',
      from: fields & 2 ? node() : 0,
      to: fields & 4 ? node() : 0,
      end: fields === 0 ? node() : 0,
    };
  }
}

const [CURRENT, OLD] = [0, 1];

/** Lets only a bare majority react to each stimulus. The other messages arrive much later, if at all. */
class Quorums extends Strategy {
  private readonly interrupt = this.rate(0.02, 0.32);
  private readonly regroup = this.rate(0.02, 0.32);
  private readonly recall = this.rate(0.04, 0.64);
  private readonly overlap = this.below(100) / 100;
  /** A bit for each node that is left out. */
  private excluded = 0;

  protected choose(): Step | undefined {
    const { waiting, steps } = this.stepper;
    const last = steps.length > 0 ? nodeOfStep(steps[steps.length - 1]!) : 0;
    if (this.chance(this.regroup)) this.exclude(last);
    const wanted = this.chance(this.recall) ? OLD : CURRENT;
    // An old message is most easily mistaken for the reply that a node is waiting for.
    const receiver = wanted === OLD && this.chance(0.5) ? last : 0;
    let chosen: Pending | undefined;
    let count = 0;
    for (const each of waiting) {
      if (each.mark < 0)
        each.mark = this.isLeftOver(each) || this.excluded & (1 << each.node) ? OLD : CURRENT;
      if (each.mark !== wanted || (receiver || each.node) !== each.node) continue;
      if (count++ === 0 || this.below(count) === 0) chosen = each;
    }
    if (wanted === OLD || (chosen && !this.chance(this.interrupt)))
      return chosen && this.deliver(chosen);
    if (chosen && !this.chance(this.overlap)) for (const each of waiting) each.mark = OLD;
    const step = this.stimulus();
    if (step !== undefined) this.exclude(nodeOfStep(step));
    return step;
  }

  /** Leaves out a minority, which only rarely includes the active node. */
  private exclude(active: number): void {
    const { nodes } = this.stepper.settings;
    this.excluded = 0;
    for (let i = 0; i < (nodes - 1) >> 1; i++) {
      const offset = this.below(this.chance(0.3) ? nodes + 1 : nodes - 1);
      if (offset < nodes) this.excluded |= 2 << ((active + offset) % nodes);
    }
  }
}

export const STRATEGIES = [Gates, Quorums];
