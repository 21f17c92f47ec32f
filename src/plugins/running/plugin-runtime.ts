/** Runs a custom protocol or store on one node: provides its host, and calls its handlers. */

import type { Address } from '../../host/base/address';
import type { Kinded, Message } from '../../host/base/message';
import { isSegment, rejectionOf } from '../../host/base/segment';
import type { DiskResult, DiskToken, Host, TimerKind } from '../../host/host';
import { requireSynchronous } from '../../membership/checked-membership';
import type { View } from '../../membership/core/membership';
import type { AdaptedPlugin } from './adapted-plugin';
import type { RecordedStoreEvent } from '../../node/custom-store-events';
import { describe } from './field-types';
import { PendingTimers } from './pending-timers';
import type { PluginHost, PluginNode, StoreDisk } from './plugin-api';
import { PluginView } from './plugin-view';
import type { ProgramDisk } from '../../runtime/machine/hardware';
import type { PropertyMonitor } from './property-monitor';
import { programDisk } from './program-disk';
import { RecordLog } from './record-log';

/** A protocol and a store can share a node, so each has its own timers and file. */
const TIMERS: Readonly<Record<AdaptedPlugin['kind'], TimerKind>> = {
  protocol: { name: 'protocol', layer: 'membership' },
  store: { name: 'store', layer: 'store' },
};
const FILES = { protocol: 'protocol-log', store: 'log' };

function rejectAsync(): never {
  throw new TypeError('host.call and host.sleep need `async: true` in the definition');
}

/** The return values of handlers are checked, because they could be promises. */
type Handlers<Node> = {
  readonly [K in keyof Node]: NonNullable<Node[K]> extends (...args: infer A) => unknown
    ? (...args: A) => unknown
    : never;
};

export class PluginRuntime<Extra = unknown> {
  /** Undefined until the plug-in's records have been recovered. */
  node: (Handlers<PluginNode> & Handlers<Extra>) | undefined;
  /** The host that the plug-in got. */
  private given: PluginHost | undefined;
  private readonly plugin: AdaptedPlugin;
  private readonly timers = new PendingTimers();
  private readonly timerKind: TimerKind;
  private timersSet = 0;
  private readonly log: RecordLog | undefined;
  private fileSteps: Map<DiskToken, () => void> | undefined;

  constructor(
    protected readonly host: Host,
    protected readonly monitor: PropertyMonitor,
    readonly view: View,
  ) {
    this.plugin = monitor.plugin;
    const { records, kind } = this.plugin;
    this.timerKind = TIMERS[kind];
    this.log = records && new RecordLog(host, records.catalog, FILES[kind]);
  }

  /**
   * Recovers the plug-in's records, and then creates its instance.
   * @param extras additional members of the host
   */
  open(extras?: object, onCreated?: () => void): void {
    const create = (recovered: readonly Kinded[]) => {
      const host = (this.given = Object.assign(this.pluginHost(recovered), extras));
      if (this.plugin.isAsync)
        Object.assign(host, {
          programDisk: this.programDisk.bind(this),
          lan: () => this.monitor.lan,
        });
      const { create = this.plugin.create } = this.monitor;
      this.node = create(host, { ...this.monitor.options }) as typeof this.node;
      this.monitor.actions?.ready.set(this.host.self, ({ name, value }) => {
        this.afterHandler(`the action ${name}`, this.plugin.actions.get(name)!(this.node!, value));
      });
      this.afterHandler('create', undefined);
      onCreated?.();
    };
    if (this.log === undefined) create([]);
    else this.log.open(create);
  }

  leave(): void {
    if (this.node?.onLeave !== undefined) this.afterHandler('onLeave', this.node.onLeave());
  }

  /** Returns false if the message is not the plug-in's. */
  onMessage(from: Address, message: Message): boolean {
    const own = this.plugin.messages.fromWire(message);
    if (own === undefined) return false;
    // A recovering node treats messages as it would if it were still down.
    if (this.node !== undefined) this.afterHandler('onMessage', this.node.onMessage(from, own));
    else if (isSegment(message)) {
      const rejection = rejectionOf(message);
      if (rejection !== undefined) this.host.send(from, rejection);
    }
    return true;
  }

  /** Returns false if the timer is not the plug-in's. */
  onTimer(kind: TimerKind, timer: number): boolean {
    if (kind !== this.timerKind) return false;
    const { callback } = this.timers.take(timer)!;
    this.afterHandler('a timer callback', callback());
    return true;
  }

  /** Returns false if the disk operation is not the plug-in's. */
  onDisk(token: DiskToken, result: DiskResult): boolean {
    const step = this.fileSteps?.get(token);
    if (step !== undefined) {
      this.fileSteps!.delete(token);
      step();
      this.afterHandler('a callback of fs', undefined);
      return true;
    }
    if (this.log?.isWaitingFor(token) !== true) return false;
    this.log.onDisk(token, result);
    return true;
  }

  /** Reads the objects that a handler is likely to use. `typeof` loads an object's header. */
  prefetch(): number {
    const { given, node, timers } = this;
    if (given === undefined || node === undefined) return 0;
    const loaded = (value: unknown) => (typeof value === 'function' ? 1 : 0);
    /* eslint-disable @typescript-eslint/unbound-method -- nothing is called */
    const ofHost = loaded(given.send) + loaded(given.setTimer) + loaded(given.random.below);
    return ofHost + loaded(node.onMessage) + loaded(timers.callback);
    /* eslint-enable @typescript-eslint/unbound-method */
  }

  inspect(): unknown {
    return this.node?.inspect?.();
  }

  afterHandler(handler: string, returned: unknown): void {
    requireSynchronous(handler, returned);
    for (const violation of this.monitor.update(this.host.self, this.node!))
      this.host.record(violation);
  }

  private disk(recovered: readonly Kinded[]): StoreDisk {
    const openLog = () => {
      if (this.log !== undefined) return this.log;
      throw new TypeError(`a ${this.plugin.kind} that uses the disk must declare its \`records\``);
    };
    return {
      recovered,
      append: (record) => {
        this.plugin.records?.require(record);
        openLog().append(record);
      },
      sync: (callback: () => unknown) => {
        if (typeof callback !== 'function') throw new TypeError('sync needs a callback');
        openLog().sync(() => {
          this.afterHandler('a sync callback', callback());
        });
      },
    };
  }

  private programDisk(): ProgramDisk {
    const { host, monitor, plugin } = this;
    this.fileSteps ??= new Map();
    return programDisk(host, monitor.run.diskOf!(host.self), plugin.kind, this.fileSteps);
  }

  private recordEvent(event: Kinded): void {
    const { events } = this.plugin;
    events.require(event);
    const fields = events.catalog.plain(event);
    const { key } = fields;
    const recorded: RecordedStoreEvent = { kind: 'storeEvent', name: event.kind, fields };
    this.host.record(typeof key === 'string' ? { ...recorded, key } : recorded);
  }

  private below(bound: number): number {
    return this.host.random.below(bound);
  }

  private send(to: Address, message: Message): void {
    this.host.send(to, this.plugin.messages.toWire(to, message));
  }

  private setTimer(delay: number, callback: () => unknown): number {
    if (typeof callback !== 'function') throw new TypeError('setTimer needs a callback');
    if (isNaN(delay)) throw new TypeError(`setTimer needs a number of ticks, not ${delay}`);
    this.monitor.onTimerSet?.(delay);
    const timer = ++this.timersSet;
    this.timers.add(timer, this.host.setTimer(delay, this.timerKind, timer), callback);
    return timer;
  }

  private pluginHost(recovered: readonly Kinded[]): PluginHost & Record<string, unknown> {
    const { host, monitor, plugin, timers, view } = this;
    const clock = (name: 'monotonicNow' | 'wallNow') => () => {
      monitor.hasReadClock = true;
      return host[name]();
    };
    return {
      self: host.self,
      // Unlike a closure, a bound function has no scope that `prefetch` could not reach.
      random: { below: this.below.bind(this) },
      send: this.send.bind(this),
      setTimer: this.setTimer.bind(this),
      boot: host.boot,
      tickMicros: monitor.run.tickMicros,
      call: rejectAsync,
      sleep: rejectAsync,
      monotonicNow: clock('monotonicNow'),
      wallNow: clock('wallNow'),
      disk: this.disk(recovered),
      record: this.recordEvent.bind(this),
      cancel: (timer) => {
        const pending = timers.take(timer);
        if (pending !== undefined) host.cancel(pending.id);
      },
      measure: (name, sample) => {
        if (typeof name !== 'string' || !/^[a-z][\w-]*$/i.test(name))
          throw new TypeError(`measure needs a one-word name such as hops, not ${describe(name)}`);
        if (!Number.isFinite(sample))
          throw new TypeError(`measure needs a finite number for ${name}, not ${describe(sample)}`);
        host.record({ kind: 'measured', name, sample });
      },
      members: () => [...view.members()],
      stateOf: (member) => view.stateOf(member),
      updateView: (member, state, incarnation) => {
        if ((plugin.kind === 'store' && !plugin.ownsNode) || !(view instanceof PluginView))
          throw new TypeError('a store that calls updateView must declare `ownsNode: true`');
        view.update(member, state, incarnation);
      },
    };
  }
}
