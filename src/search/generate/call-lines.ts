/** Lists the paths through the user's code that make system calls in a run. */

import type { Address } from '../../host/base/address';
import type { CallName, SystemCall } from '../../runtime/machine/system-calls';
import { formatSite, NEAR_CALLERS, pathOf } from '../../runtime/process-types';
import type { Interrupt } from '../../scenario/model/fault-plan';
import { methodOf } from '../../scenario/model/interrupts';

/** Empty for the calls that no line of the user's files has led to. */
export type Aim = Pick<Interrupt, 'line' | 'via'>;

export interface CallPath {
  /** The program and the name of the call. */
  readonly kind: string;
  readonly lines: readonly string[];
}

/** The calls of one kind that an `interrupt` step with this `line` and `via` matches. */
export interface CallLine extends Aim {
  readonly name: CallName | 'idle';
  /** The number of calls on each machine that made any. */
  readonly counts: ReadonlyMap<Address, number>;
  /** Those numbers for each method, such as `PUT`, if the line sends HTTP requests. */
  readonly methods: ReadonlyMap<string, ReadonlyMap<Address, number>>;
  /** The number of calls that the line usually makes at once, as in a broadcast. */
  readonly fanOut: number;
  readonly example: SystemCall;
}

interface Origin extends CallPath {
  readonly example: SystemCall;
  readonly counts: Map<Address, number>;
  readonly methods: Map<string, Map<Address, number>>;
  calls: number;
  /** Each is a machine and a tick. */
  readonly moments: Set<string>;
}

/** Bounds the work for each seed. */
export const ORIGINS_MAX = 1000;

/** A reproducer must not depend on where it is saved, or on the absolute paths of a plug-in. */
export function portableLines(path: readonly string[]): string[] {
  return [...new Set(path.map((line) => line.replace(/^([A-Z]:|\/).*[\\/]|^(\.\.\/)+/, '')))];
}

function linesOf({ name, site, isIdle }: SystemCall): string[] {
  // Chance decides which use of a pool opens a connection, or is the last before it is idle.
  const path = pathOf(site, isIdle === true || name === 'connect' ? NEAR_CALLERS : undefined);
  return portableLines(path.map(formatSite));
}

/**
 * Returns a few lines that tell a path from the others, starting with the one that fewest share, such
 * as a helper's caller. The fewer lines a step names, the more runs and edits it survives.
 */
export function aimAt(path: CallPath, all: readonly CallPath[]): Aim {
  const chosen: { line: string }[] = [];
  for (let left = all.filter(({ kind }) => kind === path.kind); ;) {
    const [best] = path.lines
      .map((line) => ({ line, sharing: left.filter(({ lines }) => lines.includes(line)) }))
      .sort((a, b) => a.sharing.length - b.sharing.length);
    if (best === undefined) return {};
    if (chosen[0] && best.sharing.length === left.length)
      return { ...chosen[0], via: chosen.slice(1) };
    chosen.push({ line: best.line });
    left = best.sharing;
  }
}

export const keyOf = ({ kind, lines }: CallPath): string => [kind, ...lines.toSorted()].join(' ');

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
    const key = keyOf({ kind, lines });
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
      const aim = aimAt({ kind, lines }, all);
      const fanOut = Math.ceil(calls / moments.size - 0.25);
      return { name: nameOf(example), ...aim, counts, methods, fanOut, example };
    });
  }
}
