/** Lists the source lines that make system calls in a run. */

import type { Address } from '../../host/base/address';
import type { CallName, SystemCall } from '../../runtime/machine/system-calls';
import { formatSite } from '../../runtime/process-types';
import { methodOf, originOf } from '../../scenario/model/interrupts';

/** The calls of one kind that an `interrupt` step with this `line` matches. */
export interface CallLine {
  readonly name: CallName | 'idle';
  /** Undefined for the calls that no line of the user's files has led to. */
  readonly line: string | undefined;
  /** The number of calls on each machine that made any. */
  readonly counts: ReadonlyMap<Address, number>;
  /** Those numbers for each method, such as `PUT`, if the line sends HTTP requests. */
  readonly methods: ReadonlyMap<string, ReadonlyMap<Address, number>>;
  /** The number of calls that the line usually makes at once, as in a broadcast. */
  readonly fanOut: number;
  readonly example: SystemCall;
}

interface Origin {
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
function linesOf({ site }: SystemCall): string[] {
  const sites = site === undefined ? [] : [site, ...(site.callers ?? [])];
  return sites.map((each) => formatSite(each).replace(/^([A-Z]:|\/).*[\\/]|^(\.\.\/)+/, ''));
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
    const key = `${String(this.groupOf(call.host))} ${originOf(call)}`;
    if (!this.origins.has(key) && this.origins.size < ORIGINS_MAX)
      this.origins.set(key, {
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

  /** Names each origin by the line that it shares with the fewest others, such as a helper's caller. */
  list(): CallLine[] {
    const known = this.known?.origins ?? new Map<string, Origin>();
    const own = [...this.origins].flatMap(([key, origin]) => (known.has(key) ? [] : origin));
    const all = [...known.values(), ...own];
    const keyOf = (call: SystemCall, line = '') =>
      `${String(this.groupOf(call.host))} ${nameOf(call)} ${line}`;
    const uses = new Map<string, number>();
    for (const { example } of all)
      for (const key of new Set(linesOf(example).map((line) => keyOf(example, line))))
        uses.set(key, (uses.get(key) ?? 0) + 1);
    const lines = new Map<string, CallLine>();
    for (const { example, counts, methods, calls, moments } of all) {
      const usesOf = (line: string) => uses.get(keyOf(example, line))!;
      const [line] = linesOf(example).sort((a, b) => usesOf(a) - usesOf(b));
      const key = keyOf(example, line);
      const fanOut = Math.ceil(calls / moments.size - 0.25);
      if (!lines.has(key))
        lines.set(key, { name: nameOf(example), line, counts, methods, fanOut, example });
    }
    return [...lines.values()].filter((line) =>
      own.some(({ example }) => example === line.example),
    );
  }
}
