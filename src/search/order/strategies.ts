/** The strategies that choose the order of messages. Each finds bugs that the other is slow to find. */

import type { Pending } from '../../application/schedule/stepper';
import { nodeOfStep, type Step } from '../../scenario/sections/schedule';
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

/** The bits that say which fields of a gate are set. A gate with none of them has an `end`. */
const FIELD = { kind: 1, from: 2, to: 4, all: 7 };
const CHANCE = {
  holdLeftOver: 0.8,
  gateOnNode: 0.25,
  adoptSegment: 0.3,
  recallForLastNode: 0.5,
  excludeAny: 0.3,
};
/** A message from a node to itself strays this much less often. */
const SELF_STRAY_FACTOR = 0.25;

/**
 * Finds bugs that need one kind of message, or one link, to be slow while the rest goes on. Messages
 * arrive in random order, except that those at up to three gates wait for some rounds of stimuli.
 */
class Gates extends Strategy {
  private readonly interrupt = this.rate(0.005, 0.32);
  private readonly replaceGate = this.rate(0.04, 0.64);
  /** How often a message waits although no gate selects it. */
  private readonly stray = this.rate(0.0125, 0.4);
  private readonly roundsMax = this.rate(2, 32);
  private readonly gates = [this.gate(), this.gate(), this.gate()].slice(this.below(4));
  private round = 0;

  protected choose(): Step | undefined {
    const { gates, round } = this;
    let chosen: Pending | undefined;
    let ready = 0;
    for (const each of this.stepper.waiting) {
      const readyRound = this.markOf(each);
      if (readyRound <= round && (ready++ === 0 || this.below(ready) === 0)) chosen = each;
    }
    const delivery = chosen && !this.chance(this.interrupt) ? this.deliver(chosen) : undefined;
    if (delivery !== undefined) return delivery;
    this.round++;
    if (gates.length > 0 && this.chance(this.replaceGate))
      gates[this.below(gates.length)] = this.gate();
    return this.stimulus();
  }

  /** Returns the round from which a message may arrive. */
  protected classify(message: Pending): number {
    return this.waits(message) ? this.round + 1 + this.below(this.roundsMax) : 0;
  }

  private waits(message: Pending): boolean {
    const { kind, from, node } = message;
    if (this.isLeftOver(message)) return this.chance(CHANCE.holdLeftOver);
    for (const gate of this.gates) {
      // Only a run shows which names segments have, so such a gate adopts one that it meets.
      if (message.isSegment && isSegmentKind(gate.kind) && this.chance(CHANCE.adoptSegment))
        gate.kind = kind;
      const isOnLink = (gate.from || from) === from && (gate.to || node) === node;
      const isOfKind = gate.kind === '' ? from !== node : gate.kind === kind;
      if (isOnLink && isOfKind && ((gate.end || from) === from || gate.end === node)) return true;
    }
    return this.chance(from === node ? this.stray * SELF_STRAY_FACTOR : this.stray);
  }

  private gate(): Gate {
    const node = () => 1 + this.below(this.stepper.settings.nodes);
    const fields = this.chance(CHANCE.gateOnNode) ? 0 : 1 + this.below(FIELD.all);
    return {
      kind: fields & FIELD.kind ? this.oneOf(this.limits.kinds) : '',
      from: fields & FIELD.from ? node() : 0,
      to: fields & FIELD.to ? node() : 0,
      end: fields === 0 ? node() : 0,
    };
  }
}

const CURRENT = 0;
const OLD = 1;

/**
 * Finds bugs that need majorities which barely overlap, or a stale reply. Only a bare majority reacts
 * to each stimulus, and the other messages arrive much later, if at all.
 */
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
    const receiver = wanted === OLD && this.chance(CHANCE.recallForLastNode) ? last : 0;
    let chosen: Pending | undefined;
    let count = 0;
    for (const each of waiting) {
      if (this.markOf(each) !== wanted || (receiver || each.node) !== each.node) continue;
      if (count++ === 0 || this.below(count) === 0) chosen = each;
    }
    if (wanted === OLD || (chosen && !this.chance(this.interrupt)))
      return chosen && this.deliver(chosen);
    if (chosen && !this.chance(this.overlap)) for (const each of waiting) each.mark = OLD;
    const step = this.stimulus();
    if (step !== undefined) this.exclude(nodeOfStep(step));
    return step;
  }

  protected classify(message: Pending): number {
    return this.isLeftOver(message) || this.excluded & (1 << message.node) ? OLD : CURRENT;
  }

  /** Leaves out a minority, which only rarely includes the active node. */
  private exclude(active: number): void {
    const { nodes } = this.stepper.settings;
    this.excluded = 0;
    for (let i = 0; i < (nodes - 1) >> 1; i++) {
      const offset = this.below(this.chance(CHANCE.excludeAny) ? nodes + 1 : nodes - 1);
      if (offset < nodes) this.excluded |= 2 << ((active + offset) % nodes);
    }
  }
}

export const STRATEGIES = [Gates, Quorums];
