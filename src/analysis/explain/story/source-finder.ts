/** Finds the line of the user's code that best stands for each of some handler calls. */

import { sourceOfCaller, sourceOfError } from '../../../common/failure-site';
import { EVENT_LEVELS } from '../../../history/history';
import { nodeName } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import type { CallObserver, LineObserver } from '../../../plugins/async/loader';
import type { HostWithMachine } from '../../../plugins/running/plugin-machines';
import type { PluginSink, PropertyMonitor } from '../../../plugins/running/property-monitor';
import { formatSite } from '../../../runtime/process-types';
import { diffStates, formatState, snapshotOf } from '../format/state-diff';
import type { Call, CallGraph } from './call-graph';
import { isFault } from './select-calls';
import type { Source } from './types';

/** Each line of a call costs a copy of the node's state. */
const LINES_MAX = 500;
const ACTIONS = ['send', 'record', 'recordServed', 'updateView'];

interface OpenCall {
  readonly call: Call;
  /** Whether the call continues after a disk operation. */
  readonly isResumed?: boolean;
  /** How many lines have run, and the state after the last. */
  lines: number;
  state?: unknown;
  /** Identifies the outermost function. */
  frame?: number;
}

export class SourceFinder implements PluginSink {
  readonly kinds = EVENT_LEVELS.messages;
  private readonly sources = new Map<Call, Source>();
  /** If a call changed the state in a nested function, the line that called that function. */
  private readonly callers = new Map<Call, Source>();
  /** The console output of each call, and what a boot found missing from its files. */
  readonly remarks = new Map<Call, string[]>();
  /** The request that each call gave up, as in `vote to n2 timed out`. */
  readonly abandoned = new Map<Call, string>();
  private running: Call | undefined;
  /** The calls that have not begun. */
  private readonly left: Set<Call>;
  /** The calls that have changed nothing so far. One may continue after a disk operation. */
  private readonly unchanged: Set<Call>;
  /** The IDs of the latest event, and of the last that belongs to one of the calls. */
  private latest = 0;
  private readonly last: number;
  /** The running call, until its line is certain. */
  private open: OpenCall | undefined;
  /** The call whose running line has just caused an exact event. */
  private exactCall: Call | undefined;

  /** @param exact events whose own lines stand for their calls */
  constructor(
    private readonly graph: CallGraph,
    calls: Iterable<Call>,
    private readonly exact: readonly number[] = [],
  ) {
    // No handler ends the call of a fault, so it would take the line of the next one.
    const hasHandler = ({ trigger }: Call) => !isFault(trigger) || trigger.kind === 'started';
    this.left = new Set([...calls].filter(hasHandler));
    this.unchanged = new Set(this.left);
    this.last = Math.max(0, ...[...this.left].map(({ effects }) => effects.at(-1)?.id ?? 0));
  }

  get isDone(): boolean {
    return this.left.size === 0 && this.latest >= this.last && this.running === undefined;
  }

  /** A helper that several lines call, such as `save`, says less than its caller. */
  sourceOf(call: Call): Source | undefined {
    const [source, caller] = [this.sources.get(call), this.callers.get(call)];
    const isShared = [...this.callers].some(
      ([other, each]) =>
        each !== caller && formatSite(this.sources.get(other)) === formatSite(source),
    );
    return caller && isShared ? { file: caller.file, line: caller.line } : source;
  }

  on({ id, kind, cause }: EventView): void {
    const call = this.graph.callOf.get(id);
    if (call && this.left.delete(call)) this.open = { call: (this.running = call), lines: 0 };
    else if (kind === 'stored' && call && this.unchanged.has(call))
      this.open = { call: (this.running = call), lines: 0, isResumed: true };
    this.latest = id;
    if (this.exact.includes(id) && call?.trigger.id !== id)
      this.exactCall = this.graph.callOf.get(cause);
  }

  afterHandler(): void {
    this.open = this.running = this.exactCall = undefined;
  }

  private settle(source: Source | undefined): void {
    if (source === undefined) return;
    this.sources.set(this.exactCall!, { file: source.file, line: source.line });
    this.unchanged.delete(this.exactCall!);
    this.open = this.exactCall = undefined;
  }

  private remark(text: string): void {
    const { running, remarks } = this;
    if (running === undefined) return;
    if (!remarks.has(running)) remarks.set(running, []);
    remarks.get(running)!.push(text);
  }

  readonly onPrint = (...values: unknown[]): void => {
    if (this.running === undefined) return;
    // An async plug-in's text comes formatted already.
    const words = values
      .slice(values[0] === '%s' ? 1 : 0)
      .map((each) => (typeof each === 'string' ? each : formatState(snapshotOf(each))));
    this.remark(`printed ${formatState(words.join(' '))}`);
  };

  watch(monitor: PropertyMonitor): void {
    const { create, isAsync } = monitor.plugin;
    monitor.create = (host, options) => {
      const { onLine, onCall } = this;
      if (isAsync) {
        const { files } = (host as unknown as HostWithMachine).programDisk();
        for (const loss of files.losses.splice(0)) this.remark(`lost ${loss}`);
        return create(Object.assign(host, { onLine, onCall }), options);
      }
      const actions = Object.entries(host).filter(([name]) => ACTIONS.includes(name));
      for (const [name, action] of actions) Reflect.set(host, name, this.spyOn(action));
      const setTimer = host.setTimer.bind(host);
      const located: typeof setTimer = (delay, callback: () => unknown) => {
        const setAt = new Error();
        return setTimer(delay, () => {
          // The callback may reveal no line of its own.
          const source = this.open && sourceOfError(setAt);
          if (source) this.sources.set(this.open!.call, source);
          return callback();
        });
      };
      Object.assign(host, { setTimer: located });
      // A synchronous plug-in is not instrumented, so only its calls and reads reveal its lines.
      return new Proxy(create(host, options), {
        get: (node, name) => {
          const member: unknown = Reflect.get(node, name);
          if (typeof member !== 'function') return member;
          const hasInput = name === 'onMessage' || name === 'onOperation';
          return (...args: unknown[]): unknown =>
            member.apply(node, hasInput ? args.map(this.spyOn) : args);
        },
      });
    };
  }

  private readonly onCall: CallObserver = (peer, name) => (failure) => {
    if (failure && this.running)
      this.abandoned.set(this.running, `${name} to ${nodeName(peer)} ${failure}`);
  };

  /** Chooses the line that first changed the state, or else the last of the outermost function. */
  private readonly onLine: LineObserver = (line, frame, inspect) => {
    if (this.exactCall) this.settle(line);
    const { open } = this;
    if (open === undefined || ++open.lines > LINES_MAX) return;
    const before = open.state;
    try {
      open.state = snapshotOf(inspect());
    } catch {
      // In the middle of a handler, the state may be inconsistent.
    }
    const isFirst = open.lines === 1;
    const hasChanged = !isFirst && diffStates(before, open.state).length > 0;
    if (line === undefined) return;
    if (hasChanged || (!open.isResumed && (isFirst || frame === (open.frame ??= frame))))
      this.sources.set(open.call, { file: line.file, line: line.line });
    const [caller] = line.callers ?? [];
    if (hasChanged && caller && frame !== open.frame) this.callers.set(open.call, caller);
    if (!hasChanged) return;
    this.unchanged.delete(open.call);
    this.open = undefined;
  };

  /** Chooses the line that first called a function, or else the last that read an input's field. */
  private readonly spyOn = (value: unknown): unknown => {
    const note = (isCertain: boolean) => {
      const { open } = this;
      const source = open && ++open.lines <= LINES_MAX && sourceOfCaller();
      if (source) this.sources.set(open.call, source);
      if (isCertain) this.open = undefined;
    };
    if (typeof value === 'function')
      return (...args: unknown[]): unknown => {
        note(true);
        const result: unknown = Reflect.apply(value, undefined, args);
        if (this.exactCall) this.settle(sourceOfCaller());
        return result;
      };
    if (typeof value !== 'object' || value === null || this.open === undefined) return value;
    const copy = { ...value };
    for (const name of Object.keys(copy))
      Object.defineProperty(copy, name, {
        get: (): unknown => (note(false), Reflect.get(value, name)),
        set: (each) => Reflect.set(value, name, each),
      });
    return copy;
  };
}
