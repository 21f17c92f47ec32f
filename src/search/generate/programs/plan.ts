/** Collects the fault steps of one run of programs. */

import type { FaultKindName } from '../../../common/fault-kinds';
import type { Address } from '../../../host/base/address';
import type { Action, FaultStep } from '../../../scenario/model/fault-plan';
import { hasClient } from '../../../scenario/model/under-test';
import type { Scenario } from '../../../scenario/model/scenario';
import type { Stream } from '../../../simulation/random';
import { oneOf } from '../random-choice';
import type { Case } from './cases';
import { copiesOf } from './copies';
import { immediateTicks, Lengths } from './lengths';
import type { ProgramProbe } from './probe';
import type { Provocation } from './provocations';
import { jitterOf, type TimedStep } from './timed-kinds';

/** Most runs have no more faults than this. */
export const FAULTS_MAX = 4;
const BROADCASTS = 8;

export const callsOf = ({ counts }: Case): number =>
  [...counts.values()].reduce((sum, count) => sum + count);

const isRepeatable = ({ interrupt, skip, lastsTicks }: Case['step']) =>
  interrupt !== 'crash' && skip === undefined && lastsTicks === undefined;

export class Plan {
  readonly steps: FaultStep[] = [];
  /** The IDs of the steps of each kind, and of each case. */
  readonly ids = new Map<FaultKindName | Case, string[]>();
  readonly lengths: Lengths;

  constructor(
    readonly scenario: Scenario,
    readonly probe: ProgramProbe,
    private readonly prefix: string,
  ) {
    this.lengths = new Lengths(scenario, probe);
  }

  add(name: FaultKindName, at: number, action: Action, ofCase?: Case): void {
    const id = `${this.prefix}${name} ${this.steps.length + 1}`;
    const window = hasClient(this.scenario) ? ({ during: 'faults' } as const) : {};
    const tick = Math.min(this.offsetOf(Math.floor(at)), this.scenario.durationTicks - 1);
    this.steps.push({ id, at: tick, ...action, ...window });
    for (const key of ofCase ? [name, ofCase] : [name]) this.ids.getOrInsert(key, []).push(id);
  }

  /** Adds the steps of one fault, if the run has room for it. */
  addTimed(name: FaultKindName, at: number, steps: readonly TimedStep[]): void {
    if (!this.lengths.admit(steps)) return;
    for (const { after = 0, ...action } of steps) this.add(name, at + after, action);
  }

  /** Crashes the first server that runs a line from a given time on. */
  addCrash(each: Case, at: number, restartAfter: number): void {
    this.addCase(each, at, { apps: this.hostsOf(each), restartAfter });
  }

  /** Skips the gaps between the calls of `withFaults`, in which a step would be dropped. */
  private offsetOf(openTicks: number): number {
    const { windows } = this.probe;
    let left = openTicks;
    for (const [i, { start, end }] of windows.entries()) {
      if (left <= end - start || i === windows.length - 1) return start - windows[0]!.start + left;
      left -= end - start;
    }
    return openTicks;
  }

  /** Repeats a fault of a probe, or a part of it. Returns the tick at which that ends. */
  provoke({ name, at, ticks, action }: Provocation, share = 1): number {
    const length = ticks === undefined ? 1 : this.lengths.long(share * ticks, at);
    this.addTimed(name, at, [action(length)]);
    return at + length;
  }

  /**
   * The cases of a run take turns. They avoid the last calls of their lines, which the run may not
   * make, because of its seed and its earlier faults.
   */
  addOnce(draw: Stream, each: Case, turn: number, turns: number): void {
    if (each.fanOut !== undefined) {
      this.addBroadcasts(draw, each, each.fanOut);
      return;
    }
    const { step, provocation } = each;
    const calls = callsOf(each) * (provocation ? 0.4 : 0.7);
    // Later work often repairs the damage of one fault, so it hits several calls if there is room.
    const room = Math.floor((FAULTS_MAX - Number(provocation !== undefined)) / turns);
    const hits = isRepeatable(step) ? Math.min(room, Math.ceil(calls)) : 1;
    const restart = step.interrupt === 'crash' && {
      restartAfter: this.lengths.fit(Math.min(Math.ceil(this.probe.ticks / 16), this.lengths.late)),
    };
    for (let hit = 0; hit < hits; hit++) {
      const share = (hit * turns + turn + draw.between(0, 0.5)) / (hits * turns);
      // Each earlier hit causes a retry, which must get through.
      const { skip = Math.max(hit, Math.floor(calls * share)) + hit } = step;
      const length = hit > 0 && this.isPlainDelay(step) && { for: this.longDelay(draw) };
      this.addCase(each, 0, { skip, apps: this.hostsOf(each), ...length, ...restart });
    }
  }

  /**
   * Hits a random call of a line, from a given time on or else at any time.
   * @param calls the number of consecutive calls to hit, such as the copies of a request for a quorum
   */
  addRandom(draw: Stream, each: Case, at?: number, calls = 1): void {
    if (each.fanOut !== undefined) {
      this.addBroadcasts(draw, each, each.fanOut);
      return;
    }
    const { step, counts, provocation } = each;
    const hosts = this.hostsOf(each);
    // A random time would miss calls that come together, as those that follow a fault do.
    const isCounted = at === undefined && (provocation !== undefined || draw.below(2) === 0);
    const skip = step.skip ?? draw.below(isCounted ? callsOf(each) : 2);
    const isAnywhere = isCounted || draw.below(2) === 0 || counts.size < hosts.length;
    const aim = { skip, apps: isAnywhere ? hosts : [oneOf(draw, hosts)] };
    const length = this.isPlainDelay(step) && {
      for: draw.below(3) === 0 ? this.longDelay(draw) : this.lengths.short(draw),
    };
    const restart = step.interrupt === 'crash' && { restartAfter: this.downtime(draw) };
    const tick = at ?? (isCounted ? 0 : draw.below(this.probe.ticks));
    // Steps that are due at the same call take the following ones.
    for (let left = isRepeatable(step) ? calls : 1; left > 0; left--)
      this.addCase(each, tick, { ...aim, ...length, ...restart });
  }

  /** What a server writes after a broken write may be unreadable, which only its next boot shows. */
  restartDamaged(draw: Stream): void {
    const nodes = this.steps.flatMap((step) =>
      'interrupt' in step && step.call === 'write' ? (step.apps ?? []) : [],
    );
    const at = this.probe.ticks * draw.between(0.8, 0.95);
    if (nodes.length > 0)
      this.add('restart', at, { crash: { nodes: [...new Set(nodes)] }, restartAfter: 1 });
  }

  /** With another seed than that of the probe, another copy may lead, and so run the line. */
  private hostsOf({ step, counts }: Case): Address[] {
    const seen = [...counts.keys()];
    if (step.line === undefined) return seen;
    return [...new Set([...seen, ...copiesOf(this.scenario, seen[0]!)])];
  }

  private isPlainDelay(step: Case['step']): boolean {
    return step.interrupt === 'delay' && step.for === this.lengths.late;
  }

  /** Such a message arrives after its retry, and after the requests that follow that. */
  private longDelay(draw: Stream): number {
    return this.lengths.long(this.lengths.late * draw.between(2, 6));
  }

  /** Some crashes at a call last long enough to start a fail-over, and some go unnoticed. */
  private downtime(draw: Stream): number {
    const choice = draw.below(3);
    if (choice === 1) return immediateTicks(draw);
    return choice === 0
      ? this.lengths.long(this.lengths.span * draw.between(0.2, 0.5))
      : this.lengths.short(draw);
  }

  /**
   * One partial broadcast rarely shows, because the next one repairs it. So this hits several. It
   * aims by count, because steps that are due together would delay every call of a broadcast.
   */
  private addBroadcasts(draw: Stream, each: Case, fanOut: number): void {
    const apps = this.hostsOf(each);
    const broadcasts = Math.ceil(callsOf(each) / fanOut);
    for (const n of new Set(Array.from({ length: BROADCASTS }, () => draw.below(broadcasts)))) {
      const skip = n * fanOut + draw.below(2);
      const aim = { apps, skip, for: this.lengths.limit(draw.integer(1, 3) * each.step.for!) };
      this.addCase(each, 0, aim, fanOut - 1);
    }
    // With equal delays, the same replicas would form every quorum, and hide the difference.
    this.add(each.name, 0, jitterOf(draw, 2 * this.probe.ticks));
  }

  /** @param copies the number of concurrent calls to hit */
  private addCase(each: Case, wanted: number, aim: Partial<Case['step']>, copies = 1): void {
    // A step is armed after the calls of its own tick.
    const at = each.at === undefined ? wanted : Math.max(0, each.at - 1);
    const { lengths, probe } = this;
    const limit = hasClient(this.scenario) ? {} : { withinTicks: Math.max(1, probe.ticks - at) };
    const step = { ...each.step, ...aim, ...limit };
    const isLasting = step.lastsTicks !== undefined;
    if (isLasting) step.lastsTicks = lengths.long(step.lastsTicks!);
    if (step.interrupt === 'hold') step.for = lengths.limit(step.for!);
    else if (step.for !== undefined)
      step.for = isLasting ? lengths.long(step.for) : lengths.fit(step.for);
    if (!lengths.admit([step])) return;
    for (let i = 0; i < copies; i++) this.add(each.name, at, step, each);
  }
}
