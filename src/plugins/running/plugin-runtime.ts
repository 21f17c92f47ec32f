/** Runs a custom protocol or store on one node: provides its host, and calls its handlers. */

import type { Address } from '../../host/base/address';
import type { Kinded, Message } from '../../host/base/message';
import { isSegment, rejectionOf } from '../../host/base/segment';
import type { DiskResult, DiskToken, Host, TimerId, TimerKind } from '../../host/host';
import { requireSynchronous } from './require-synchronous';
import type { MemberState, View } from '../../membership/core/membership';
import type { AdaptedPlugin } from './adapted-plugin';
import type { RecordedStoreEvent } from '../../node/custom-store-events';
import { describe } from './field-types';
import type { PluginHost, PluginNode } from './plugin-api';
import { PluginView } from './plugin-view';
import type { ProgramDisk } from '../../runtime/machine/hardware';
import type { PropertyMonitor } from './property-monitor';
import { programDisk } from './program-disk';
import { RecordLog } from './record-log';
import type { HostCalls } from './shared-calls';

/** A protocol and a store can share a node, so each has its own timers and file. */
const TIMERS: Readonly<Record<AdaptedPlugin['kind'], TimerKind>> = {
  protocol: { name: 'protocol', layer: 'membership' },
  store: { name: 'store', layer: 'store' },
};
const FILES = { protocol: 'protocol-log', store: 'log' };

function rejectAsync(): never {
  throw new TypeError('host.call and host.sleep need `async: true` in the definition');
}

function readOnlyHost(host: Host, member: string): Host {
  const reject = () => {
    throw new TypeError(`\`${member}\` must only read; it sent, recorded or scheduled something`);
  };
  const clocks = { monotonicNow: () => host.monotonicNow(), wallNow: () => host.wallNow() };
  const effects = { send: reject, setTimer: reject, cancel: reject, record: reject };
  return { ...clocks, ...effects, random: { below: reject } } as unknown as Host;
}

/** The return values of handlers are checked, because they could be promises. */
type Handlers<Node> = {
  readonly [K in keyof Node]: NonNullable<Node[K]> extends (...args: infer A) => unknown
    ? (...args: A) => unknown
    : never;
};

type Callback = () => unknown;

/**
 * In a large cluster, each object that an event reads is a cache miss. So the members of the plug-in's
 * host are methods of this one object, and it also holds the first pending timer.
 */
export class PluginRuntime<Extra = unknown> implements HostCalls {
  /** Undefined until the plug-in's records have been recovered. */
  node: (Handlers<PluginNode> & Handlers<Extra>) | undefined;
  /** The host that the plug-in got. */
  private api: PluginHost | undefined;
  private readonly self: Address;
  private readonly plugin: AdaptedPlugin;
  private timersSet = 0;
  private firstCallback: Callback | undefined;
  /** The number by which the plug-in knows the first timer; 0 if that is not pending. */
  private firstTimer = 0;
  private firstId: TimerId = 0;
  private otherTimers: Map<number, { id: TimerId; callback: Callback }> | undefined;
  private readonly log: RecordLog | undefined;
  private fileSteps: Map<DiskToken, () => void> | undefined;
  /** By the name of the member that runs with it. */
  private readOnlyHosts: Record<string, Host> | undefined;

  constructor(
    protected host: Host,
    protected readonly monitor: PropertyMonitor,
    readonly view: View,
  ) {
    this.self = host.self;
    this.plugin = monitor.plugin;
    const { records, kind } = this.plugin;
    this.log = records && new RecordLog(host, records.catalog, FILES[kind]);
  }

  /**
   * Recovers the plug-in's records, and then creates its instance.
   * @param extras additional members of the host
   */
  open(extras?: object, onCreated?: () => void): void {
    const create = (recovered: readonly Kinded[]) => {
      const host = Object.assign(this.pluginHost(recovered), extras);
      if (this.plugin.isAsync)
        Object.assign(host, {
          programDisk: this.programDisk.bind(this),
          lan: () => this.monitor.lan,
        });
      this.api = host;
      const { create = this.plugin.create } = this.monitor;
      this.enter();
      this.node = create(host, { ...this.monitor.options }) as typeof this.node;
      this.monitor.actions?.ready.set(this.host.self, ({ name, value }) => {
        this.afterHandler(
          `the action ${name}`,
          this.plugin.actions.get(name)!(this.enter(), value),
        );
      });
      this.afterHandler('create', undefined);
      onCreated?.();
    };
    if (this.log === undefined) create([]);
    else this.log.open(create);
  }

  leave(): void {
    if (this.node?.onLeave !== undefined) this.afterHandler('onLeave', this.enter().onLeave!());
  }

  /** Returns false if the message is not the plug-in's. */
  onMessage(from: Address, message: Message): boolean {
    const own = this.plugin.messages.fromWire(message);
    if (own === undefined) return false;
    // A recovering node treats messages as it would if it were still down.
    if (this.node !== undefined) this.afterHandler('onMessage', this.enter().onMessage(from, own));
    else if (isSegment(message)) {
      const rejection = rejectionOf(message);
      if (rejection !== undefined) this.host.send(from, rejection);
    }
    return true;
  }

  /** Returns false if the timer is not the plug-in's. */
  onTimer(kind: TimerKind, timer: number): boolean {
    if (kind !== TIMERS[this.plugin.kind]) return false;
    const callback = this.takeTimer(timer);
    this.enter();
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

  /** Warms the CPU cache; see `Reactor.prefetch`. `typeof` reads an object's header. */
  prefetch(): number {
    const { node, api, firstCallback } = this;
    if (node === undefined || api === undefined) return 0;
    return (
      Number(typeof node.onMessage === 'function') +
      Number(typeof firstCallback === 'function') +
      Number(typeof api.random === 'object')
    );
  }

  inspect(): unknown {
    return this.node?.inspect?.();
  }

  /** Calls a member that must not change the run, because some runs call it more often than others. */
  look<T>(member: string, call: () => T): T {
    const { host } = this;
    const { calls } = this.monitor;
    const { running } = calls;
    calls.running = this;
    this.readOnlyHosts ??= {};
    this.host = this.readOnlyHosts[member] ??= readOnlyHost(host, member);
    try {
      return call();
    } finally {
      this.host = host;
      calls.running = running;
    }
  }

  /** Returns the plug-in's node, for which its host acts until `afterHandler`. */
  enter(): NonNullable<typeof this.node> {
    this.monitor.calls.running = this;
    return this.node!;
  }

  afterHandler(handler: string, returned: unknown): void {
    this.monitor.calls.running = undefined;
    requireSynchronous(handler, returned);
    this.monitor.onHandled?.(this.self, handler);
    for (const violation of this.monitor.update(this.self, this.node!)) this.host.record(violation);
  }

  private openLog(): RecordLog {
    if (this.log !== undefined) return this.log;
    throw new TypeError(`a ${this.plugin.kind} that uses the disk must declare its \`records\``);
  }

  private append(record: Kinded): void {
    this.plugin.records?.require(record);
    this.openLog().append(record);
  }

  private sync(callback: Callback): void {
    if (typeof callback !== 'function') throw new TypeError('sync needs a callback');
    this.openLog().sync(() => {
      this.enter();
      this.afterHandler('a sync callback', callback());
    });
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

  below(bound: number): number {
    return this.host.random.below(bound);
  }

  send(to: Address, message: Message): void {
    this.host.send(to, this.plugin.messages.toWire(to, message));
  }

  setTimer(delay: number, callback: Callback): number {
    if (typeof callback !== 'function') throw new TypeError('setTimer needs a callback');
    if (isNaN(delay)) throw new TypeError(`setTimer needs a number of ticks, not ${delay}`);
    this.monitor.onTimerSet?.(delay);
    const timer = ++this.timersSet;
    const id = this.host.setTimer(delay, TIMERS[this.plugin.kind], timer);
    if (this.firstTimer === 0) {
      this.firstTimer = timer;
      this.firstId = id;
      this.firstCallback = callback;
    } else (this.otherTimers ??= new Map()).set(timer, { id, callback });
    return timer;
  }

  /** Removes a timer, which must be pending. */
  private takeTimer(timer: number): Callback {
    if (timer === this.firstTimer) {
      this.firstTimer = 0;
      return this.firstCallback!;
    }
    const { callback } = this.otherTimers!.get(timer)!;
    this.otherTimers!.delete(timer);
    return callback;
  }

  private cancel(timer: number): void {
    const isFirst = timer !== 0 && timer === this.firstTimer;
    const id = isFirst ? this.firstId : this.otherTimers?.get(timer)?.id;
    if (id === undefined) return;
    this.takeTimer(timer);
    this.host.cancel(id);
  }

  private readClock(name: 'monotonicNow' | 'wallNow'): number {
    this.monitor.hasReadClock = true;
    return this.host[name]();
  }

  private measure(name: string, sample: number): void {
    if (typeof name !== 'string' || !/^[a-z][\w-]*$/i.test(name))
      throw new TypeError(`measure needs a one-word name such as hops, not ${describe(name)}`);
    if (!Number.isFinite(sample))
      throw new TypeError(`measure needs a finite number for ${name}, not ${describe(sample)}`);
    this.host.record({ kind: 'measured', name, sample });
  }

  private members(): Address[] {
    return [...this.view.members()];
  }

  private stateOf(member: Address): MemberState | undefined {
    return this.view.stateOf(member);
  }

  private updateView(member: Address, state: MemberState | 'left', incarnation?: number): void {
    const { plugin, view } = this;
    if ((plugin.kind === 'store' && !plugin.ownsNode) || !(view instanceof PluginView))
      throw new TypeError('a store that calls updateView must declare `ownsNode: true`');
    view.update(member, state, incarnation);
  }

  private boundCalls() {
    return {
      below: this.below.bind(this),
      send: this.send.bind(this),
      setTimer: this.setTimer.bind(this),
    };
  }

  /** A plug-in may destructure, copy or patch its host, so each member is an own property. */
  private pluginHost(recovered: readonly Kinded[]): PluginHost & Record<string, unknown> {
    // The machine of an async plug-in also uses its host between handlers.
    const { below, send, setTimer } = this.plugin.isAsync ? this.boundCalls() : this.monitor.calls;
    return {
      self: this.self,
      random: { below },
      send,
      setTimer,
      boot: this.host.boot,
      tickMicros: this.monitor.run.tickMicros,
      call: rejectAsync,
      sleep: rejectAsync,
      monotonicNow: this.readClock.bind(this, 'monotonicNow'),
      wallNow: this.readClock.bind(this, 'wallNow'),
      disk: { recovered, append: this.append.bind(this), sync: this.sync.bind(this) },
      record: this.recordEvent.bind(this),
      cancel: this.cancel.bind(this),
      measure: this.measure.bind(this),
      members: this.members.bind(this),
      stateOf: this.stateOf.bind(this),
      updateView: this.updateView.bind(this),
    };
  }
}
