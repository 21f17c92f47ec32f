/** Finds, in a replay, the lines of the user's code behind some rows. No other run pays for stacks. */

import { HANDLER_KINDS } from '../../application/last-handled';
import { stackOfCaller } from '../../common/failure-site';
import { toSimulationEvent } from '../../history/event';
import { EVENT_LEVELS } from '../../history/history';
import type { Address } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import type { LineObserver } from '../../plugins/async/loader';
import type { PluginHost, PluginNode } from '../../plugins/running/plugin-api';
import type { PluginSink, PropertyMonitor } from '../../plugins/running/property-monitor';
import type { TransparentNode } from '../../plugins/running/store-api';
import { type Change, diffStates, isCompound, snapshotOf } from '../format/state-diff';
import type { Source } from '../model/story';
import type { Cell, Origin, Stack } from '../model/table';
import type { Focus } from './focus';
import { cellOfKey, isSameCell } from './key-contents';
import { type Draft, handlerOf } from './subject-log';

type Node = PluginNode & Partial<TransparentNode>;
type Handler = (...args: unknown[]) => unknown;

export interface FoundMessage extends Origin {
  readonly time: number;
  readonly fields: Readonly<Record<string, unknown>>;
}

/** What the handler of a row has revealed. */
export interface FoundCall {
  /** The line that changed the cell, and the one that set the timer. */
  change?: Stack;
  timer?: Origin;
  /** What it changed in the result of `inspect`. Undefined unless that was asked for and exists. */
  changes?: readonly Change[];
}

const HANDLERS: readonly PropertyKey[] = [
  'onMessage',
  'onOperation',
  'onMembershipChange',
  'onLeave',
  'plant',
];
/** Each probe for a change visits all records of the node. */
const PROBES_MAX = 500;

export class LineFinder implements PluginSink {
  readonly kinds = EVENT_LEVELS.messages;
  readonly stacks = new Map<number, Stack>();
  readonly messages = new Map<number, FoundMessage>();
  readonly calls = new Map<number, FoundCall>();
  isDone = false;
  private readonly drafts = new Map<number, Draft>();
  private readonly events = new Set<number | string | undefined>();
  private readonly setters = new Set<number | undefined>();
  private readonly nodes = new Map<Address, Node>();
  private readonly last: number;
  private trigger: EventView | undefined;
  private handler = handlerOf(undefined);
  /** The events that wait for the line that has recorded them. */
  private recorded: EventView[] = [];
  private running:
    { found: FoundCall; state?: unknown; awaited?: Cell; probes: number } | undefined;

  /** @param isInspected whether a row should tell what its handler changed in `inspect()` */
  constructor(
    private readonly focus: Focus,
    drafts: readonly Draft[],
    private readonly isInspected: (draft: Draft) => boolean,
  ) {
    for (const draft of drafts) {
      if (draft.input !== '' && draft.kind !== 'lost') this.drafts.set(draft.event, draft);
      this.events.add(draft.sent);
      this.setters.add(draft.setter);
      for (const { at } of draft.effects) this.events.add(at);
    }
    this.last = Math.max(0, ...drafts.map(({ lastEvent }) => lastEvent));
  }

  on(event: EventView): void {
    this.isDone ||= event.id > this.last;
    if (this.events.has(event.id)) this.recorded.push(event.copy());
    if (!hasKind(event, HANDLER_KINDS)) return;
    this.afterHandler();
    this.trigger = event.copy();
    this.handler = handlerOf(event);
    const draft = this.drafts.get(event.id);
    if (draft === undefined) return;
    const found = {};
    this.calls.set(event.id, found);
    this.running = { found, probes: 0 };
    const isChange =
      this.focus.key !== undefined && draft.effects.some(({ at }) => at === 'change');
    if (isChange) this.running.awaited = draft.cells[event.node - 1]!;
    if (this.isInspected(draft) && event.kind !== 'started') this.running.state = this.inspect();
  }

  afterHandler(): void {
    const { running } = this;
    this.settle(() => []);
    if (running?.state !== undefined)
      running.found.changes = diffStates(running.state, this.inspect());
    this.running = this.trigger = undefined;
    this.handler = handlerOf(undefined);
  }

  watch(monitor: PropertyMonitor): void {
    const { plugin } = monitor;
    if (plugin.kind !== this.focus.plugin.kind) return;
    monitor.create = (host, options) => {
      this.nodes.delete(host.self);
      if (this.trigger?.kind === 'stored') this.handler = 'recovery';
      if (plugin.isAsync) this.followLines(host);
      else this.followCalls(host);
      const node = plugin.create(host, options);
      this.nodes.set(host.self, node);
      this.afterCreate();
      if (plugin.isAsync) return node;
      return new Proxy(node, {
        get: (_, name) => {
          const member: unknown = Reflect.get(node, name);
          if (typeof member !== 'function') return member;
          const bound = member.bind(node) as Handler;
          return HANDLERS.includes(name) ? this.probed(bound) : bound;
        },
      });
    };
  }

  /**
   * An async plug-in reports each line after it has run. Its first report in a handler is the line that
   * set the timer, if any. That line and its callers stay on the stack, but ran in an earlier handler.
   */
  private followLines(host: PluginHost): void {
    let isReporting = false;
    let turn: { trigger: unknown; inherited: string; ran: Set<string> } | undefined;
    const onLine: LineObserver = (site) => {
      const { running, trigger } = this;
      if (turn === undefined || turn.trigger !== trigger) {
        turn = { trigger, inherited: site ? placeOf(site) : '', ran: new Set() };
        if (running && site) running.found.timer = { handler: '', stack: [sourceOf(site)] };
        return;
      }
      if (site === undefined) return;
      const { inherited, ran } = turn;
      ran.add(placeOf(site));
      const stack = () => {
        const { callers = [] } = site;
        const end = callers.map(placeOf).findIndex((each) => each === inherited || !ran.has(each));
        return [site, ...callers.slice(0, end < 0 ? undefined : end)].map(sourceOf);
      };
      if (running && isReporting) running.found.change ??= stack();
      isReporting = false;
      this.settle(stack);
      this.probe(stack);
    };
    const original = host.updateView.bind(host);
    const updateView: typeof original = (member, state, incarnation) => {
      isReporting ||= member === this.focus.member;
      original(member, state, incarnation);
    };
    Object.assign(host, { onLine, updateView });
  }

  /** A synchronous plug-in is not instrumented, so only the functions that it calls reveal its lines. */
  private followCalls(host: PluginHost): void {
    const { disk } = host;
    const setTimer = host.setTimer.bind(host);
    const updateView = host.updateView.bind(host);
    const timed: typeof setTimer = (delay, callback: () => unknown) => {
      const isWanted = this.setters.has(this.trigger?.id);
      const origin = isWanted && {
        handler: this.handler,
        stack: stackOfCaller().slice(0, 1),
      };
      return setTimer(delay, () => {
        if (origin && this.running) this.running.found.timer = origin;
        return this.probed(callback)();
      });
    };
    const reported: typeof updateView = (member, state, incarnation) => {
      if (member === this.focus.member && this.running)
        this.running.found.change ??= stackOfCaller();
      updateView(member, state, incarnation);
    };
    const sync = (callback: () => unknown) => {
      disk.sync(this.probed(callback));
    };
    Object.assign(host, { setTimer: timed, updateView: reported });
    for (const [name, member] of Object.entries(host))
      if (typeof member === 'function') Reflect.set(host, name, this.spyOn(member as Handler));
    const spies = {
      append: this.spyOn(disk.append.bind(disk) as Handler),
      sync: this.spyOn(sync as Handler),
    };
    Object.assign(host, { disk: { ...disk, ...spies } });
  }

  private spyOn(call: Handler): Handler {
    return (...args) => {
      this.probe(stackOfCaller);
      const result = call(...args);
      this.settle(stackOfCaller);
      return result;
    };
  }

  /**
   * Returns a handler that also probes after each update of the key in a Map, which gives the very
   * line of a change, and at each read of its input, which gives a line near it.
   */
  private probed(handler: Handler): Handler {
    return (...given) => {
      const args = given.map((each) =>
        typeof each === 'function' ? this.spyOn(each as Handler) : each,
      );
      if (this.running?.awaited === undefined) return handler(...args);
      const { key } = this.focus;
      const probe = () => {
        this.probe(stackOfCaller);
      };
      // eslint-disable-next-line @typescript-eslint/unbound-method -- they are called with `apply`
      const originals = { set: Map.prototype.set, delete: Map.prototype.delete };
      for (const [name, original] of Object.entries(originals))
        Reflect.set(Map.prototype, name, function (this: unknown, ...entry: unknown[]): unknown {
          const result: unknown = Reflect.apply(original, this, entry);
          if (entry[0] === key) probe();
          return result;
        });
      try {
        return handler(...args.map((each) => withReadsReported(each, probe)));
      } finally {
        Object.assign(Map.prototype, originals);
      }
    };
  }

  /** Takes the first line at which the cell has changed, or else the last line that was seen. */
  private probe(stack: () => Stack): void {
    const { running } = this;
    if (running?.awaited === undefined || ++running.probes > PROBES_MAX) return;
    const lines = stack();
    if (lines.length === 0) return;
    running.found.change = lines;
    this.checkAwaited();
  }

  /** Nothing can look into a node before `create` returns, so what that has done gets no later line. */
  private afterCreate(): void {
    this.settle(() => []);
    if (this.running?.awaited === undefined) return;
    delete this.running.found.change;
    this.checkAwaited();
  }

  /** Ends the probes once the cell has changed. */
  private checkAwaited(): void {
    const running = this.running!;
    const awaited = running.awaited!;
    // `stored` may do what causes a probe.
    delete running.awaited;
    const pairs = attempt(() => [...this.nodes.get(this.trigger!.node)!.stored!()]);
    if (!pairs || !isSameCell(cellOfKey(pairs, this.focus.key!), awaited))
      running.awaited = awaited;
  }

  private settle(stackOf: () => Stack): void {
    if (this.recorded.length === 0) return;
    const stack = stackOf();
    for (const event of this.recorded.splice(0)) {
      this.stacks.set(event.id, stack);
      if (event.kind !== 'sent') continue;
      const { time, message: fields = {} } = toSimulationEvent(event);
      this.messages.set(event.id, { handler: this.handler, stack, time, fields });
    }
  }

  private inspect(): unknown {
    return attempt(() => snapshotOf(this.nodes.get(this.trigger!.node)?.inspect?.()));
  }
}

const sourceOf = ({ file, line }: Source): Source => ({ file, line });
const placeOf = ({ file, line }: Source) => `${file}:${line}`;

/** In the middle of a handler, a node's state may be inconsistent. The run itself never looks then. */
function attempt<T>(look: () => T): T | undefined {
  try {
    return look();
  } catch {
    return undefined;
  }
}

/** Returns a copy of a handler's input that reports each read of a field. */
export function withReadsReported(input: unknown, onRead: () => void): unknown {
  if (!isCompound(input)) return input;
  const copy = { ...input };
  for (const name of Object.keys(copy))
    Object.defineProperty(copy, name, {
      get: () => (onRead(), input[name]),
      set: (value) => Reflect.set(input, name, value),
    });
  return copy;
}
