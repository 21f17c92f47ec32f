/** Watches a plug-in during a replay, and tells the record of the running call what its code does. */

import { sourceOfCaller, sourceOfError } from '../../common/failure-site';
import { EVENT_LEVELS } from '../../history/history';
import { nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { CallObserver, LineObserver } from '../../plugins/async/loader';
import type { HostWithMachine } from '../../plugins/running/plugin-machines';
import type { PluginSink, PropertyMonitor } from '../../plugins/running/property-monitor';
import { formatState, snapshotOf } from '../format/state-diff';
import { withReadsReported } from '../table/line-finder';
import type { Call, CallGraph } from '../trace/call-graph';
import { CallRecord } from './call-record';
import { isFault } from './select-calls';

const ACTIONS = ['send', 'record', 'recordServed', 'updateView'];
const WITH_INPUT: readonly PropertyKey[] = ['onMessage', 'onOperation', 'onMembershipChange'];

export class CallRecorder implements PluginSink {
  readonly kinds = EVENT_LEVELS.messages;
  readonly records: ReadonlyMap<Call | undefined, CallRecord>;
  private running: CallRecord | undefined;
  /** The IDs of the latest event, and of the last that belongs to one of the calls. */
  private latest = 0;
  private readonly last: number;

  /** @param exact events whose own lines stand for their calls */
  constructor(
    private readonly graph: CallGraph,
    calls: readonly Call[],
    private readonly exact: readonly number[],
  ) {
    // No handler ends the call of a fault, so it would take the line of the next one.
    const handled = calls.filter(({ trigger }) => !isFault(trigger) || trigger.kind === 'started');
    this.records = new Map(handled.map((call) => [call, new CallRecord()]));
    this.last = Math.max(0, ...handled.map((call) => (call.effects.at(-1) ?? call.trigger).id));
  }

  get isDone(): boolean {
    return this.latest >= this.last && this.running === undefined;
  }

  on({ id, kind }: EventView): void {
    this.latest = id;
    const call = this.graph.callOf.get(id);
    const record = this.records.get(call);
    if (record === undefined) return;
    const isResumed = call!.trigger.id !== id;
    if (!isResumed || (kind === 'stored' && record.certainty === 'guess'))
      record.search = { isResumed, lines: 0 };
    else if (this.exact.includes(id)) record.certainty = 'exact';
    else return;
    this.running = record;
  }

  afterHandler(): void {
    this.running = undefined;
  }

  readonly onPrint = (...values: unknown[]): void => {
    if (this.running === undefined) return;
    // An async plug-in's text comes formatted already.
    const words = values
      .slice(values[0] === '%s' ? 1 : 0)
      .map((each) => (typeof each === 'string' ? each : formatState(snapshotOf(each))));
    this.running.remarks.push(`printed ${formatState(words.join(' '))}`);
  };

  watch(monitor: PropertyMonitor): void {
    const { create, isAsync } = monitor.plugin;
    const onLine: LineObserver = (...args) => this.running?.onLine(...args);
    const onCall: CallObserver = (peer, name) => (failure) => {
      if (failure && this.running)
        this.running.abandoned = `${name} to ${nodeName(peer)} ${failure}`;
    };
    monitor.create = (host, options) => {
      if (isAsync) {
        const { files } = (host as unknown as HostWithMachine).programDisk();
        for (const loss of files.losses.splice(0)) this.running?.remarks.push(`lost ${loss}`);
        return create(Object.assign(host, { onLine, onCall }), options);
      }
      // A synchronous plug-in is not instrumented, so only its calls and reads reveal its lines.
      const actions = Object.entries(host).filter(([name]) => ACTIONS.includes(name));
      for (const [name, action] of actions) Reflect.set(host, name, this.spyOn(action));
      const setTimer = host.setTimer.bind(host);
      const located: typeof setTimer = (delay, callback: () => unknown) => {
        const setAt = new Error();
        return setTimer(delay, () => {
          // The callback may reveal no line of its own.
          this.running?.guess(() => sourceOfError(setAt));
          return callback();
        });
      };
      return new Proxy(create(Object.assign(host, { setTimer: located }), options), {
        get: (node, name) => {
          const member: unknown = Reflect.get(node, name);
          if (typeof member !== 'function') return member;
          const hasInput = WITH_INPUT.includes(name);
          return (...args: unknown[]): unknown =>
            member.apply(node, hasInput ? args.map(this.spyOn) : args);
        },
      });
    };
  }

  /** Chooses the line that first called a function, or else the last that read an input's field. */
  private readonly spyOn = (value: unknown): unknown => {
    if (typeof value === 'function')
      return (...args: unknown[]): unknown => {
        this.running?.guess(sourceOfCaller);
        if (this.running) this.running.search = undefined;
        const result: unknown = Reflect.apply(value, undefined, args);
        if (this.running?.certainty === 'exact') this.running.settle(sourceOfCaller());
        return result;
      };
    if (!this.running?.search) return value;
    return withReadsReported(value, () => this.running?.guess(sourceOfCaller));
  };
}
