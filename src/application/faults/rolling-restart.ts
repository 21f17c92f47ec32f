/** Runs a `rollingRestart` as a series of ordinary steps, so that the plan of a run lists only those. */

import { formatDuration } from '../../common/time-format';
import { type Address, isClient } from '../../host/base/address';
import type { StopProblem } from '../../node/cluster/health';
import type { Faults } from '../../scenario/generated/validators';
import type { Action } from '../../scenario/model/fault-plan';
import type { Zones } from '../../scenario/sections/zones';
import type { Kernel } from '../../simulation/kernel';
import type { Progress } from './idle-steps';

/** Readiness is noticed within this share of the time waited, so that an endless wait is cheap. */
const POLL_PRECISION = 0.0001;
/** As in the hook of kubernetes.yaml. */
const ASK_INTERVAL_TICKS = 1000;
/** The tick of a production node. */
const TICK_MICROS = 1000;

/** What a rolling restart needs to know about the hosts of a run. */
export interface RestartedHosts {
  readonly zones: Zones | undefined;
  readonly nameOf: (host: Address) => string;
  /** Whether nodes can stop and remain members. If not, the most graceful way to stop is to leave. */
  readonly canStop: boolean;
  /** The nodes through which a built-in membership protocol joins; undefined for a plug-in's. */
  readonly introducers: readonly Address[] | undefined;
  /** Returns why a host that is running is not ready, or undefined if it is. */
  readonly problemOf: (host: Address) => string | undefined;
  /** Returns why a running node says that it may not stop, if it does. */
  readonly stopProblemOf: (node: Address) => StopProblem | undefined;
}

interface RestartContext extends RestartedHosts {
  readonly kernel: Kernel;
  /** Whether the step may run now, which depends on `withFaults`. */
  readonly isAllowed: () => boolean;
}

/**
 * Runs one part of a step now, and returns the hosts that it took down.
 * @param notes lines to announce after those of the step
 */
type RunPart = (action: Action, index: number, notes: readonly string[]) => readonly Address[];

/** One node or zone. */
interface Turn {
  readonly hosts: readonly Address[];
  readonly step: Faults['rollingRestart'];
  readonly run: (action: Action, notes: readonly string[]) => readonly Address[];
}

/** The repetitions of one step share an instance, so that each waits for the one before it. */
export class RollingRestart {
  private readonly turns: Turn[] = [];
  /** The index of the turn that is running or due next. */
  private next = 0;
  private restarted = 0;
  /** Set while the turn that is due asks whether its node may stop. */
  private asking:
    { readonly since: number; nextAt: number; problem?: StopProblem | undefined } | undefined;
  /** Says what the restart is waiting for. Undefined once the gap after the last turn is over. */
  private waitsFor: string | undefined;

  constructor(private readonly context: RestartContext) {}

  /** Undefined if the restart has finished. */
  get progress(): Progress | undefined {
    const { turns, next, restarted, waitsFor } = this;
    if (next === turns.length) return undefined;
    const left = turns.slice(next).reduce((count, { hosts }) => count + hosts.length, 0);
    return `${restarted} of ${restarted + left} restarted; ${waitsFor!}`;
  }

  add(step: Faults['rollingRestart'], hosts: readonly Address[], run: RunPart): void {
    for (const [i, group] of this.groupsOf(hosts, step.byZone === true).entries())
      this.turns.push({ hosts: group, step, run: (action, notes) => run(action, i, notes) });
    if (this.waitsFor === undefined) this.goOn();
  }

  /** Zones take their turns in the order of their first hosts. Servers are in no zone. */
  private groupsOf(hosts: readonly Address[], byZone: boolean): Address[][] {
    const zones = byZone ? Object.values(this.context.zones!) : [];
    const groups = Map.groupBy(hosts, (host) => zones.find((zone) => zone.includes(host)) ?? host);
    return [...groups.values()];
  }

  /** Begins the next turn that finds a host to take down. */
  private goOn(): void {
    const { kernel } = this.context;
    for (; this.next < this.turns.length; this.next++) {
      const turn = this.turns[this.next]!;
      const obstacle = () => this.obstacleTo(turn);
      if (obstacle() !== undefined) {
        this.wait(obstacle, this.goOn.bind(this));
        return;
      }
      const notes = this.describeIgnoredRefusal(turn);
      this.asking = undefined;
      const boots = new Map(turn.hosts.map((host) => [host, kernel.bootOf(host)]));
      const down = turn.run(this.actionOf(turn), notes);
      if (down.length === 0) continue;
      const problem = () => this.firstProblem(down, boots);
      this.wait(problem, this.endTurn.bind(this, turn, down.length));
      return;
    }
    this.waitsFor = undefined;
  }

  private endTurn({ step }: Turn, count: number): void {
    const { kernel } = this.context;
    this.next++;
    this.restarted += count;
    this.waitsFor = 'the next was not due yet';
    kernel.at(kernel.now + step.gapTicks, 'plan', this.goOn.bind(this));
  }

  private actionOf({ hosts: nodes, step: { crashes, restartAfter } }: Turn): Action {
    if (crashes === true) return { crash: { nodes }, restartAfter };
    const { canStop, introducers } = this.context;
    if (canStop && !nodes.some(isClient)) return { stop: { nodes }, restartAfter };
    // The last introducer has no node to join through, and its peers would not contact one that left.
    const isLast = introducers?.every((node) => nodes.includes(node)) === true;
    return isLast ? { crash: { nodes }, restartAfter } : { leave: { nodes }, restartAfter };
  }

  private obstacleTo({ hosts, step }: Turn): string | undefined {
    const { kernel, isAllowed } = this.context;
    if (!isAllowed()) return '`withFaults` had returned';
    // A paused process cannot shut down.
    const paused = step.crashes === true ? undefined : hosts.find((host) => kernel.isPaused(host));
    if (paused !== undefined) return `${this.context.nameOf(paused)} was paused`;
    return step.waitToStopTicks === undefined
      ? undefined
      : this.refusal(hosts[0]!, step.waitToStopTicks);
  }

  private refusal(host: Address, waitTicks: number): string | undefined {
    const { kernel, nameOf, stopProblemOf } = this.context;
    const { now } = kernel;
    const asking = (this.asking ??= { since: now, nextAt: now });
    const isLate = now - asking.since >= waitTicks;
    if (isLate || now >= asking.nextAt) {
      asking.nextAt = now + ASK_INTERVAL_TICKS;
      asking.problem = kernel.isUp(host) && !isClient(host) ? stopProblemOf(host) : undefined;
    }
    // Like the hook of kubernetes.yaml, a node does not wait in vain.
    if (isLate || asking.problem?.isFinal !== false) return undefined;
    return `${nameOf(host)} could not stop: ${asking.problem.text}`;
  }

  /** `explain` quotes the first line. */
  private describeIgnoredRefusal({ hosts, step }: Turn): string[] {
    const problem = this.asking?.problem;
    if (problem === undefined) return [];
    const name = this.context.nameOf(hosts[0]!);
    const span = problem.isFinal
      ? 'with 409'
      : `for ${formatDuration(step.waitToStopTicks!, TICK_MICROS)}`;
    return [
      `waitToStop gave up: /may-stop refused ${name} ${span}, and ${name} stopped anyway`,
      `  ${problem.text}`,
    ];
  }

  /** @param boots the boot that each host was in when its turn began */
  private firstProblem(hosts: readonly Address[], boots: ReadonlyMap<Address, number>) {
    const { kernel, nameOf, problemOf } = this.context;
    for (const host of hosts) {
      if (!kernel.isUp(host)) return `${nameOf(host)} was down`;
      if (kernel.isPaused(host)) return `${nameOf(host)} was paused`;
      if (kernel.bootOf(host) === boots.get(host)) return `${nameOf(host)} was still shutting down`;
      const problem = problemOf(host);
      if (problem !== undefined) return `${nameOf(host)} was not ready: ${problem}`;
    }
    return undefined;
  }

  /**
   * Polls until there is no problem. A replay runs every part in the `plan` lane, so the same lane here
   * gives the same order of events.
   */
  private wait(problem: () => string | undefined, then: () => void, since?: number): void {
    const { kernel } = this.context;
    const start = since ?? kernel.now;
    this.waitsFor = problem();
    if (this.waitsFor === undefined) then();
    else {
      const ticks = Math.max(1, Math.floor(POLL_PRECISION * (kernel.now - start)));
      kernel.at(kernel.now + ticks, 'plan', this.wait.bind(this, problem, then, start));
    }
  }
}
