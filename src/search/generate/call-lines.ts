/** Lists the paths through the user's code that make system calls in a run. */

import type { Address } from '../../host/base/address';
import type { CallName, SystemCall } from '../../runtime/machine/system-calls';
import { formatSite, NEAR_CALLERS, pathOf } from '../../runtime/process-types';
import type { Interrupt } from '../../scenario/model/fault-plan';
import { methodOf } from '../../scenario/model/interrupts';

/** The calls of one kind that an `interrupt` step with this `line` and `via` matches. */
export interface CallLine {
  readonly name: CallName | 'idle';
  /** Undefined for the calls that no line of the user's files has led to. */
  readonly line: string | undefined;
  readonly via: Interrupt['via'];
  /** The number of calls on each machine that made any. */
  readonly counts: ReadonlyMap<Address, number>;
  /** Those numbers for each method, such as `PUT`, if the line sends HTTP requests. */
  readonly methods: ReadonlyMap<string, ReadonlyMap<Address, number>>;
  /** The number of calls that the line usually makes at once, as in a broadcast. */
  readonly fanOut: number;
  readonly example: SystemCall;
}

interface Origin {
  /** The program and the name of the call. */
  readonly kind: string;
  readonly lines: readonly string[];
  readonly example: SystemCall;
  readonly counts: Map<Address, number>;
  readonly methods: Map<string, Map<Address, number>>;
  calls: number;
  /** Each is a machine and a tick. */
  readonly moments: Set<string>;
}

/** Bounds the work for each seed. */
const ORIGINS_MAX = 1000;

/** A reproducer must not depend on where it is saved, or on the absolute paths of a plug-in. */
function linesOf({ name, site, isIdle }: SystemCall): string[] {
  // Chance decides which use of a pool opens a connection, or is the last before it is idle.
  const path = pathOf(site, isIdle === true || name === 'connect' ? NEAR_CALLERS : undefined);
  const lines = path.map((each) => formatSite(each).replace(/^([A-Z]:|\/).*[\\/]|^(\.\.\/)+/, ''));
  return [...new Set(lines)];
}

/**
 * Returns a few lines that tell a path from the others, starting with the one that fewest share, such
 * as a helper's caller. The fewer lines a step names, the more runs and edits it survives.
 */
function tellingLines(path: readonly string[], all: readonly Origin[]): string[] {
  const chosen: string[] = [];
  for (let left = all; ;) {
    const [best] = path
      .map((line) => ({ line, sharing: left.filter(({ lines }) => lines.includes(line)) }))
      .sort((a, b) => a.sharing.length - b.sharing.length);
    if (!best || (chosen.length > 0 && best.sharing.length === left.length)) return chosen;
    chosen.push(best.line);
    left = best.sharing;
  }
}

const nameOf = ({ name, isIdle = false }: SystemCall) => (isIdle ? 'idle' : name);

export class CallLines {
  private readonly origins = new Map<string, Origin>();

  /**
   * @param groupOf names the program of a machine, since programs can share a file
   * @param known the lines of an earlier run, which the list omits
   */
  constructor(
    private readonly groupOf: (machine: Address) => unknown = () => '',
    private readonly known?: CallLines,
  ) {}

  add(call: SystemCall, tick: number): void {
    const kind = `${String(this.groupOf(call.host))} ${nameOf(call)}`;
    const lines = linesOf(call);
    const key = [kind, ...lines.toSorted()].join(' ');
    if (!this.origins.has(key) && this.origins.size < ORIGINS_MAX)
      this.origins.set(key, {
        kind,
        lines,
        example: call,
        counts: new Map(),
        methods: new Map(),
        calls: 0,
        moments: new Set(),
      });
    const origin = this.origins.get(key);
    if (origin === undefined) return;
    origin.calls++;
    const count = (counts = new Map<Address, number>()) =>
      counts.set(call.host, (counts.get(call.host) ?? 0) + 1);
    count(origin.counts);
    const method = call.isRequest === true ? methodOf(call) : undefined;
    if (method !== undefined) origin.methods.set(method, count(origin.methods.get(method)));
    origin.moments.add(`${call.host} ${tick}`);
  }

  list(): CallLine[] {
    const known = this.known?.origins ?? new Map<string, Origin>();
    const own = [...this.origins].flatMap(([key, origin]) => (known.has(key) ? [] : origin));
    const all = [...known.values(), ...own];
    return own.map(({ kind, lines, example, counts, methods, calls, moments }) => {
      const [line, ...others] = tellingLines(
        lines,
        all.filter((each) => each.kind === kind),
      );
      const via = line === undefined ? undefined : others.map((each) => ({ line: each }));
      const fanOut = Math.ceil(calls / moments.size - 0.25);
      return { name: nameOf(example), line, via, counts, methods, fanOut, example };
    });
  }
}
