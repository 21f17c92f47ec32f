/** The `interrupt` steps that are waiting for a Redis command or a system call. */

import { type Address, isClient } from '../../host/base/address';
import type { ProposedFault } from '../../plugins/running/plugin-api';
import { nodeFault } from '../../plugins/running/property-monitor';
import type { CallFault, CallFaults, Defer, Lan } from '../../runtime/machine/lan';
import type { SystemCall } from '../../runtime/machine/system-calls';
import { formatSite, NEAR_CALLERS, pathOf, type SourceSite } from '../../runtime/process-types';
import type { Interrupt } from '../../scenario/model/fault-plan';
import { callsOf, isBeforeCall, isDiskError, methodOf } from '../../scenario/model/interrupts';
import { Aborted } from '../../simulation/execution-context';
import { type AppOptions, mustFinish } from '../../scenario/sections/apps';
import type { Kernel } from '../../simulation/kernel';
import type { AppInterrupted } from '../../scenario/model/app-events';
import type { Scenario } from '../../scenario/model/scenario';
import { siteMatcherOf } from '../../scenario/builder/step-lines';

/** Identifies a Redis command in events. */
export interface Call {
  readonly call: number;
  readonly command: string;
  readonly key: string;
}

export interface ArmedInterrupt {
  readonly id: string;
  readonly step: Interrupt;
  /** A step with `during: faults` ignores the calls between two calls of `withFaults`. */
  readonly isActive: () => boolean;
  /** Tells the fault injector that the step has had an effect. */
  readonly onHit: () => void;
  /** Pauses a machine for the step's duration. */
  readonly pause: (machine: Address) => void;
}

export interface Hit extends ArmedInterrupt {
  readonly call: Call;
  /** Ends the process as a crash, from inside its turn. */
  readonly crash: () => never;
}

/** The running boot of an app. */
export interface SupervisedProcess {
  readonly app: AppOptions;
  readonly isTerminating: boolean;
  /** The delay before the next boot, if this one crashes. */
  restartAfter: number | undefined;
  /** Sends SIGTERM, and starts the program again however it exits. */
  replace(): void;
}

interface Waiting extends ArmedInterrupt {
  lastTick: number;
  hasHit?: true;
  /** For a `distinct` step, the calls and source lines that it has matched. */
  readonly seen: Set<string>;
  readonly isAtLine: (site: SourceSite | undefined) => boolean;
  skip: number;
  /** Asks the plug-ins' assumptions about a fault on the node that is running. */
  isAllowed?: (() => boolean) | undefined;
}

/** Data that a step keeps in the network. A held `request` waits for its retry. */
interface Deferred {
  readonly id: string;
  readonly request: string | undefined;
  readonly deliveries: (() => void)[];
}

/** The events with which a handler begins. */
const HANDLERS = ['started', 'delivered', 'timer', 'stored', 'command', 'acted'] as const;

export class Interrupts implements CallFaults {
  /** Apps set these. */
  lan: Lan | undefined;
  processOf: (machine: Address) => SupervisedProcess | undefined = () => undefined;
  private readonly waiting = new Set<Waiting>();
  private readonly deferred = new Set<Deferred>();
  private isJudging = false;

  /** @param judge evaluates the assumptions now, and returns a function that applies the result */
  constructor(
    private readonly kernel: Kernel,
    private readonly scenario: Scenario,
    private readonly judge?: (fault: ProposedFault) => () => boolean,
  ) {}

  get isArmed(): boolean {
    return this.waiting.size + this.deferred.size > 0;
  }

  arm(armed: ArmedInterrupt): void {
    const { skip = 0, withinTicks = Infinity } = armed.step;
    const isAtLine = siteMatcherOf(armed.step, this.scenario);
    const lastTick = this.kernel.now + withinTicks;
    const waiting: Waiting = { ...armed, skip, isAtLine, seen: new Set(), lastTick };
    this.waiting.add(waiting);
    if (armed.step.idleTicks !== undefined) this.watchIdle(waiting, armed.step.idleTicks);
    if (this.judge === undefined || this.isJudging) return;
    this.isJudging = true;
    this.kernel.subscribe({ kinds: HANDLERS, on: this.judgeAll.bind(this) });
  }

  /** Delivers what the step with this ID has delayed. */
  deliver(id: string): void {
    for (const deferred of this.deferred) if (deferred.id === id) this.release(deferred);
  }

  /** Counts a Redis command against the waiting steps, and returns the first one that is due. */
  atCommand(
    machine: Address,
    call: Call,
    site: SourceSite | undefined,
    before: 'send' | 'reply',
  ): Hit | undefined {
    const hit = this.take(
      machine,
      before === 'send',
      () => `${call.command} ${formatSite(site)}`,
      ({ step, isAtLine }) => {
        const { command = call.command, key = call.key } = step;
        const isSame = command.toUpperCase() === call.command.toUpperCase() && key === call.key;
        return step.call === undefined && isSame && isAtLine(site);
      },
    );
    return hit && { ...hit, call, crash: this.crash.bind(this, machine, hit.step) };
  }

  atCall(call: SystemCall, before: 'call' | 'return'): CallFault | undefined {
    if (call.name === 'send' && before === 'call')
      for (const each of this.deferred)
        if (each.request !== undefined && each.request === requestOf(call)) this.release(each);
    const hit = this.take(
      call.host,
      before === 'call',
      () => originOf(call),
      (each) => each.step.idleTicks === undefined && this.matches(each, call),
    );
    return hit && hit.isAllowed?.() !== false ? this.strike(hit, call, before) : undefined;
  }

  private matches({ step, isAtLine }: Waiting, call: SystemCall): boolean {
    const { name, site, target, label } = call;
    const { key = target } = step;
    // Only TCP has connections to reset, and reads to split.
    const isPossible =
      !['reset', 'split-read', 'delay', 'hold'].includes(step.interrupt) || 'connection' in call;
    return (
      callsOf(step).includes(name) &&
      [target, label, methodOf(call)].includes(key) &&
      isAtLine(site) &&
      isPossible
    );
  }

  /** An idle connection makes no call, so its step has to look for one. */
  private watchIdle(waiting: Waiting, idleTicks: number): void {
    const { kernel } = this;
    const listIdle = this.lan!.watchIdle();
    const poll = () => {
      for (const connection of listIdle()) {
        const call = connection.pendingRead();
        const isDue = ({ step }: Waiting) =>
          step === waiting.step && !kernel.isPaused(call.host) && this.matches(waiting, call);
        const hit = this.take(call.host, true, () => originOf(call), isDue);
        if (hit !== undefined) connection.interruptRead(() => this.strike(hit, call, 'call'));
      }
      if (this.waiting.has(waiting) && kernel.now + idleTicks <= waiting.lastTick)
        kernel.at(kernel.now + idleTicks, 'faults', poll);
    };
    poll();
  }

  private strike(hit: Waiting, call: SystemCall, before: 'call' | 'return'): CallFault | undefined {
    const { host, name, site, target, label, isIdle } = call;
    const { id, step } = hit;
    const ticks = step.for ?? step.stepTicks ?? 0;
    hit.onHit();
    const event: AppInterrupted = {
      kind: 'appInterrupted',
      call: 0,
      command: name,
      key: label ?? target,
      step: id,
      before,
      ticks,
      source: formatSite(site),
      fault: step.unsynced === undefined ? step.interrupt : 'power-failure',
      ...(isIdle && { isIdle }),
    };
    this.kernel.record(host, event);
    return this.apply(hit, call, ticks);
  }

  /** Returns the part of a fault that the machine performs. */
  private apply(
    { id, step, pause }: Waiting,
    call: SystemCall,
    ticks: number,
  ): CallFault | undefined {
    const { kernel } = this;
    const { interrupt: kind } = step;
    const { host } = call;
    const process = this.processOf(host);
    if (kind === 'clock') kernel.machineOf(host).clock.step(ticks);
    else if (kind === 'terminate') process!.replace();
    // JavaScript cannot be suspended, so the pause begins when the handler ends.
    else if (kind === 'pause')
      this.afterTicks(0, host, () => {
        if (kernel.isUp(host)) pause(host);
      });
    else if (kind === 'delay' || kind === 'hold')
      return {
        kind,
        defer: this.deferrerOf(id, ticks, kind === 'hold' ? requestOf(call) : undefined),
        crash: undefined,
      };
    else {
      // The exit of a program that nothing restarts is its result, and not a crash.
      const isRestarted = process === undefined || process.restartAfter !== undefined;
      const mayCrash = kind === 'crash' || ((kind === 'reset' || isDiskError(step)) && isRestarted);
      const crash = mayCrash ? this.crash.bind(this, host, step) : undefined;
      return { kind, crash, halfOpen: step.halfOpen };
    }
    return undefined;
  }

  private deferrerOf(id: string, ticks: number, request: string | undefined): Defer {
    const deferred: Deferred = { id, request, deliveries: [] };
    this.deferred.add(deferred);
    this.kernel.at(this.kernel.now + ticks, 'faults', this.release.bind(this, deferred));
    return (deliver) => {
      if (this.deferred.has(deferred)) deferred.deliveries.push(deliver);
      else deliver();
    };
  }

  private release(deferred: Deferred): void {
    if (this.deferred.delete(deferred)) for (const deliver of deferred.deliveries) deliver();
  }

  private crash(host: Address, { restartAfter, unsynced }: Interrupt): never {
    const { kernel } = this;
    const process = this.processOf(host);
    if (process !== undefined) process.restartAfter = restartAfter ?? process.restartAfter;
    else if (restartAfter !== undefined)
      this.afterTicks(restartAfter, host, () => {
        if (!kernel.isUp(host)) kernel.start(host);
      });
    throw new Aborted(unsynced);
  }

  /** Does nothing if the machine has booted again by then. */
  private afterTicks(ticks: number, host: Address, action: () => void): void {
    const { kernel } = this;
    const boot = kernel.bootOf(host);
    kernel.at(kernel.now + ticks, 'faults', () => {
      if (kernel.bootOf(host) === boot) action();
    });
  }

  /** An assumption is the plug-in's code, which cannot run in the middle of one of its handlers. */
  private judgeAll({ node }: { readonly node: Address }): void {
    for (const waiting of isClient(node) ? [] : this.waiting) {
      const { step } = waiting;
      const kind = isDiskError(step) ? 'disk-error' : step.interrupt;
      const isJudged = kind === 'crash' || kind === 'pause' || kind === 'disk-error';
      if (isJudged && step.nodes?.includes(node) !== false)
        waiting.isAllowed = this.judge!(nodeFault(kind, node));
    }
  }

  /** Returns the first step that is due. Only a step with `lasts` keeps waiting. */
  private take(
    machine: Address,
    isBefore: boolean,
    origin: () => string,
    matches: (waiting: Waiting) => boolean,
  ): Waiting | undefined {
    let hit: Waiting | undefined;
    for (const waiting of this.waiting) {
      const { step } = waiting;
      if (this.kernel.now > waiting.lastTick) this.waiting.delete(waiting);
      else if (
        isBeforeCall(step) === isBefore &&
        waiting.isActive() &&
        this.isTarget(machine, step) &&
        matches(waiting) &&
        isCounted(waiting, origin) &&
        waiting.skip-- <= 0 &&
        hit === undefined
      ) {
        if (step.lastsTicks === undefined) this.waiting.delete(waiting);
        else if (!waiting.hasHit) waiting.lastTick = this.kernel.now + step.lastsTicks;
        waiting.hasHit = true;
        hit = waiting;
      }
    }
    return hit;
  }

  private isTarget(machine: Address, { interrupt, apps, nodes }: Interrupt): boolean {
    const process = this.processOf(machine);
    // A supervisor signals once. Many programs treat a second signal as an error.
    if (interrupt === 'terminate' && process?.isTerminating !== false) return false;
    if (apps === undefined && nodes === undefined)
      return process === undefined || !mustFinish(process.app);
    return [apps, nodes].some((listed) => listed?.includes(machine));
  }
}

/** A retry has the same sender, receiver and content, although its headers may differ. */
function requestOf({ host, target, label, summary, data }: SystemCall): string {
  return [host, target, label, label === undefined ? data : summary].join(' ');
}

/** What `distinct` counts. It decides which call the `skip` of a saved step selects. */
function originOf({ name, site }: SystemCall): string {
  return [name, ...pathOf(site, NEAR_CALLERS).map(formatSite)].join(' ');
}

function isCounted({ step, seen }: Waiting, origin: () => string): boolean {
  const { size } = seen;
  return step.distinct !== true || seen.add(origin()).size > size;
}
