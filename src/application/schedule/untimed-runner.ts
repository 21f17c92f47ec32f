/** Runs an untimed schedule in the simulator: the plug-ins' events wait until the stepper runs them. */

import type { Address } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import type { Message } from '../../host/base/message';
import { isSegment } from '../../host/base/segment';
import type { Host } from '../../host/host';
import { nodeOfStep, type Schedule, type Step, stepId } from '../../scenario/sections/schedule';
import { PROGRAM_FILE } from '../../simulation/disk';
import type { Kernel } from '../../simulation/kernel';
import type { Deferred } from '../../simulation/machine';
import { ENTRY, LANE } from '../../simulation/simulated-host';
import type { IdleReason, IdleStep } from '../faults/idle-steps';
import { inject, reportImpliedFaults, type ScheduleTarget } from './schedule-target';
import { NEVER, type Pending, type SteppedCluster, Stepper, stepperSettingsOf } from './stepper';

/** A message is in the kernel's network until `arrived` is set. */
interface Transit {
  arrived?: Deferred;
  /** What the stepper has decided before that. */
  readonly decisions: ((arrived: Deferred) => void)[];
}

export class UntimedRunner implements SteppedCluster, EventSink {
  readonly kinds = ['sent', 'started', 'crashed', 'stopped', 'completed'] as const;
  readonly stepper: Stepper;
  /** The kinds of message that have been delivered. */
  readonly arrived = new Set<string>();
  private readonly kernel: Kernel;
  private readonly skipped: IdleStep[] = [];
  /** By the ID of the `sent` event. */
  private readonly inTransit = new Map<number, Transit>();
  private lastSent = 0;
  private readonly timers = new Map<number, Pending>();
  private timersSet = 0;
  /** The syncs that may not complete yet, and each node's disk operations from the first of them on. */
  private readonly heldSyncs = new Map<unknown, Address>();
  private readonly blocked = new Map<Address, Deferred[]>();
  private readonly alarms = new Set<number>();

  constructor(
    private readonly target: ScheduleTarget,
    schedule: Schedule,
  ) {
    this.kernel = target.kernel;
    this.stepper = new Stepper(schedule, stepperSettingsOf(target.scenario), this);
    this.kernel.subscribe(this);
    this.kernel.intercept = this.intercept.bind(this);
    reportImpliedFaults(target, schedule);
    this.resumeAt(0);
  }

  get idle(): IdleStep[] {
    const { schedule, steps } = this.stepper;
    const all = schedule.steps.map((_, i): IdleStep => ({
      id: stepId(i),
      why: 'it never came to it',
    }));
    return [...this.skipped, ...all.slice(steps.length)];
  }

  get nextTick(): number | undefined {
    const { schedule, isDone, nextTick } = this.stepper;
    return isDone || schedule.until !== undefined ? undefined : nextTick;
  }

  /** Returns the host of a plug-in. */
  hostFor(host: Host): Host {
    const { kernel, stepper, timers } = this;
    const { self, boot, disk } = host;
    const { clock } = kernel.machineOf(self);
    const stepped: Partial<Host> = {
      random: stepper.nodes[self]!.random,
      send: (to, message) => {
        host.send(to, message);
        this.holdLastSent(self, to, message);
      },
      setTimer: (delay, ref, data = 0) => {
        const x = ++this.timersSet;
        const cause = kernel.log.cause;
        const event = { tag: ENTRY.timer, lane: LANE.store, x, handle: -1, boot, data, cause, ref };
        timers.set(x, this.current().setTimer(self, clock.wait(delay), event));
        return x;
      },
      cancel: (timer) => {
        stepper.cancel(timers.get(timer));
        timers.delete(timer);
      },
      disk: {
        ...disk,
        submit: (operation) => {
          const isFlush = operation.kind === 'fsync';
          if (isFlush || ('file' in operation && operation.file === PROGRAM_FILE)) {
            this.heldSyncs.set(operation, self);
            this.current().sync(self, operation, isFlush);
          }
          return disk.submit(operation);
        },
      },
    };
    return Object.setPrototypeOf(stepped, host) as Host;
  }

  readonly send = (from: Address, to: Address, message: Message): void => {
    this.kernel.send(from, to, message);
    this.holdLastSent(from, to, message);
  };

  private holdLastSent(from: Address, to: Address, message: Message): void {
    if (!(to > 0 && to in this.stepper.nodes)) return;
    const transit = { decisions: [] };
    this.inTransit.set(this.lastSent, transit);
    this.current().send(from, to, message.kind, transit, isSegment(message) ? message : undefined);
  }

  /** A handler can also run without the stepper, as for a change of the membership view. */
  private current(): Stepper {
    this.resumeAt((this.stepper.now = this.kernel.now));
    return this.stepper;
  }

  on({ kind, id, node, data }: ViewFor<UntimedRunner>): void {
    if (kind === 'sent') this.lastSent = id;
    else if (kind === 'completed') this.stepper.onCompleted(data.request);
    else if (kind === 'started') this.stepper.onStarted(node);
    else {
      for (const [sync, owner] of this.heldSyncs) if (owner === node) this.heldSyncs.delete(sync);
      this.blocked.delete(node);
      this.stepper.onCrashed(node);
    }
  }

  run(event: Pending): void {
    const { kernel } = this;
    const { type, node, ref } = event;
    if (type === 'timer') kernel.requeue(node, [ref as Deferred]);
    else if (type === 'sync') {
      this.heldSyncs.delete(ref);
      kernel.requeue(node, this.blocked.get(node) ?? []);
      this.blocked.delete(node);
    } else {
      // Any boot of the receiver accepts a message for boot 0.
      onArrival(event, (arrived) => {
        if (kernel.isUp(node)) this.arrived.add(event.kind);
        kernel.requeue(node, [{ ...arrived, boot: 0 }]);
      });
    }
  }

  act(step: Step): void {
    inject(this.target, { ...step, at: this.kernel.now }, stepId(this.stepper.steps.length - 1));
  }

  onLost(message: Pending): void {
    onArrival(message, ({ data, cause }) => {
      this.kernel.net.purge(message.from, message.node, data, cause, 'cut');
    });
  }

  onCopied(message: Pending): void {
    onArrival(message, () => {
      this.kernel.net.countDuplicate(message.from, message.node);
    });
  }

  /** The note tells explanations when the step acted. */
  onStep(tick: number, why?: IdleReason): void {
    const { kernel, stepper } = this;
    const id = stepId(stepper.steps.length - 1);
    const node = nodeOfStep(stepper.steps.at(-1)!);
    if (why !== undefined) this.skipped.push({ id, why });
    if (node > 0) kernel.at(tick, 'plan', kernel.note.bind(kernel, node, id));
  }

  /** The stepper advances in the last lane, by which all effects of its previous move have run. */
  private resumeAt(tick: number): void {
    const { kernel, stepper, alarms } = this;
    if (tick === NEVER || alarms.has(tick)) return;
    alarms.add(tick);
    kernel.at(tick, 'application', () => {
      if (stepper.nextTick === tick) stepper.advance();
      alarms.delete(tick);
      this.resumeAt(stepper.nextTick);
    });
  }

  private intercept(node: Address, event: Deferred): boolean {
    // After a `pause` fault, a message can cancel a timer that the stepper has already fired.
    if (event.tag === ENTRY.timer) return event.x > 0 && !this.timers.delete(event.x);
    if (event.tag === ENTRY.disk) {
      if (!this.blocked.has(node) && this.heldSyncs.has(event.ref)) this.blocked.set(node, []);
      return this.blocked.get(node)?.push(event) !== undefined;
    }
    const transit = this.inTransit.get(event.cause);
    if (transit === undefined) return false;
    this.inTransit.delete(event.cause);
    transit.arrived = event;
    for (const decision of transit.decisions) decision(event);
    return true;
  }
}

function onArrival({ ref }: Pending, decision: (arrived: Deferred) => void): void {
  const { arrived, decisions } = ref as Transit;
  if (arrived === undefined) decisions.push(decision);
  else decision(arrived);
}
