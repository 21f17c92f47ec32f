/**
 * Searches depth-first for a linearization (Wing and Gong, 1993), and remembers the configurations
 * that lead nowhere (Lowe, 2017). Four rules prune the search without changing its result:
 *
 * - A read-only operation is linearized as soon as it is legal.
 * - Of several operations that behave identically, the one with the earliest deadline goes first.
 * - An optional operation is linearized early only if that affects the next operation.
 * - A state is not overwritten while an operation still requires it and none can restore it.
 */

/** Stands for a missing state, such as the result of an illegal step. */
export const NONE = -1;

/** An operation to linearize. States are identified by numbers. */
export interface Entry {
  /** The operation's position in its partition. */
  readonly index: number;
  readonly call: number;
  /** The latest time at which the operation can take effect; Infinity if there is no limit. */
  readonly deadline: number;
  /** Whether a linearization may leave the operation out. Always true if it has no deadline. */
  readonly isOptional: boolean;
  /** Never true for an optional operation, because leaving it out would be equivalent. */
  readonly isReadOnly: boolean;
  /** Operations in the same group behave identically in every state. */
  readonly group: number;
  /** The states of the operation's footprint, or `NONE`. */
  readonly requires: number;
  readonly writes: number;
}

export interface Problem {
  /** The operations, ordered by call time. */
  readonly entries: readonly Entry[];
  /** The states in which the search may start, each with the operation that wrote it, if any. */
  readonly starts: ReadonlyMap<number, number | undefined>;
  /** Whether any other state would be at least as good as this one. */
  readonly isUseless: (state: number) => boolean;
  /** Returns the state after an operation, or `NONE` if the operation is illegal. */
  readonly step: (state: number, entry: Entry) => number;
}

/** Counts work in a machine-independent unit: about one step per operation examined. */
export interface Meter {
  steps: number;
}

export type SearchResult =
  /** `writes` holds the indexes of the linearized operations that are not read-only, in order. */
  | { readonly verdict: 'pass'; readonly writes: readonly number[] }
  /** `stuckAt` is the latest deadline that the search reached. */
  | { readonly verdict: 'fail' | 'unknown'; readonly stuckAt: number };

/** The most steps that one search may take. */
export interface Allowance {
  readonly steps: number;
  /** The most consecutive steps without reaching a later deadline. Unlimited by default. */
  readonly stalledSteps?: number;
  /**
   * Whether to visit each configuration once, whichever operations without a deadline led to it.
   * That avoids trying all their subsets, but the verdict `fail` is then not reliable.
   */
  readonly isGreedy?: boolean;
}

/** A list of the linearized operations that have no deadline, latest first. */
interface Use {
  readonly queue: Queue;
  /** The operation's position in `queue`. */
  readonly position: number;
  readonly earlier: Use | undefined;
  /** Whether this list is still part of the path being explored. */
  isOnPath: boolean;
}

/** The operations of one group that have no deadline. They are linearized in call order. */
interface Queue {
  readonly entries: Entry[];
  /** Number of entries that are linearized on the path being explored. */
  used: number;
}

interface Configuration {
  readonly state: number;
  /** Number of operations with a deadline that have been called. */
  readonly called: number;
  /** The called operations that are not yet linearized, ordered by deadline. */
  readonly pending: readonly Entry[];
  readonly uses: Use | undefined;
  /** The index of the operation whose linearization led here, if any. */
  readonly last: number | undefined;
  /** The state before `last`, if `last` is optional and has not affected anything yet. */
  readonly stateBefore: number;
}

/** Bounds memory use. Forgetting dead ends can only slow the search down. */
const DEAD_ENDS_MAX = 1_000_000;
/** The cost of visiting a configuration, in steps, in addition to its pending operations. */
const VISIT_STEPS = 4;

export class Search {
  /** The operations that have a deadline, ordered by call time. */
  private readonly bounded: Entry[] = [];
  /** The operations that have no deadline, by the state that they require. */
  private readonly queues = new Map<number, Queue[]>();
  /** For each state, the position in `bounded` of the last mandatory operation that requires it. */
  private readonly lastReader = new Map<number, number>();
  /** For each state, the position of its last writer; Infinity if that one has no deadline. */
  private readonly lastWriter = new Map<number, number>();
  /** The `uses` with which each configuration has failed, by `called` and then by `keyOf`. */
  private readonly deadEnds = new Map<number, Map<string, (Use | undefined)[]>>();
  private deadEndCount = 0;

  constructor(
    private readonly problem: Problem,
    private readonly meter: Meter,
  ) {
    const groups = new Map<number, Queue>();
    const requiredUntil = new Map<number, number>();
    for (const { isOptional, requires, deadline } of problem.entries)
      if (!isOptional)
        requiredUntil.set(requires, Math.max(deadline, requiredUntil.get(requires) ?? deadline));
    for (const entry of problem.entries) {
      const { deadline, isOptional, group, requires, writes } = entry;
      const position = deadline === Infinity ? Infinity : this.bounded.push(entry) - 1;
      if (!isOptional) this.lastReader.set(requires, position);
      // A writer that is called after its state's last reader has returned cannot serve a reader.
      if (entry.call <= (requiredUntil.get(writes) ?? Infinity))
        this.lastWriter.set(writes, Math.max(position, this.lastWriter.get(writes) ?? 0));
      if (deadline < Infinity) continue;
      if (!groups.has(group)) {
        groups.set(group, { entries: [], used: 0 });
        append(this.queues, requires, groups.get(group)!);
      }
      groups.get(group)!.entries.push(entry);
    }
  }

  run({ steps, stalledSteps = Infinity, isGreedy = false }: Allowance): SearchResult {
    const { meter } = this;
    const limit = meter.steps + steps;
    const path: Configuration[] = [];
    /** The untried moves at the start, and after each configuration in `path`. */
    const moves = [this.startingMoves()];
    let stuckAt = -Infinity;
    let stallLimit = Infinity;
    while (meter.steps <= Math.min(limit, stallLimit)) {
      const next = moves.at(-1)!.next().value;
      if (next === undefined) {
        if (path.length === 0) return { verdict: 'fail', stuckAt };
        path.pop();
        moves.pop();
      } else if (next.pending.length === 0) {
        return { verdict: 'pass', writes: [...path, next].flatMap(({ last }) => last ?? []) };
      } else if (!this.isDeadEnd(next, isGreedy)) {
        const { deadline } = next.pending[0]!;
        if (deadline > stuckAt) {
          stuckAt = deadline;
          stallLimit = meter.steps + stalledSteps;
        }
        // The search ends if the configuration succeeds, so it can count as a dead end already. That
        // also cuts off optional operations that lead back to it.
        this.addDeadEnd(next);
        path.push(next);
        moves.push(this.movesFrom(next));
      }
    }
    return { verdict: 'unknown', stuckAt };
  }

  private *startingMoves(): Generator<Configuration, undefined> {
    for (const [state, writer] of this.problem.starts)
      yield this.advance({ called: 0, pending: [], uses: undefined }, state, writer);
  }

  /** Yields the configurations that follow from linearizing or skipping one operation. */
  private *movesFrom(from: Configuration): Generator<Configuration, undefined> {
    const { state, called, pending, uses, stateBefore } = from;
    const first = pending[0]!;
    if (first.isOptional && stateBefore === NONE)
      yield this.advance({ called, pending: pending.slice(1), uses }, state);
    const readers = this.countStrandedReaders(from);
    const tried: Entry[] = [];
    for (const [i, entry] of pending.entries()) {
      const { group, isOptional, isReadOnly } = entry;
      if (isReadOnly || tried.some((e) => e.group === group && e.isOptional === isOptional))
        continue;
      tried.push(entry);
      const after = this.stateAfter(from, entry, readers);
      if (after === NONE) continue;
      const rest = { called, pending: pending.toSpliced(i, 1), uses };
      yield this.advance(rest, after, entry.index, isOptional && i > 0 ? state : NONE);
    }
    for (const required of [state, NONE]) {
      for (const queue of this.queues.get(required) ?? []) {
        this.meter.steps++;
        const entry = queue.entries[queue.used];
        if (entry === undefined || entry.call > first.deadline) continue;
        const after = this.stateAfter(from, entry, readers);
        if (after === NONE) continue;
        const use = { queue, position: queue.used++, earlier: uses, isOnPath: true };
        yield this.advance({ called, pending, uses: use }, after, entry.index, state);
        use.isOnPath = false;
        queue.used--;
      }
    }
  }

  /**
   * Returns the state after an operation, or `NONE` if the operation is illegal or pruned.
   * @param readers the result of `countStrandedReaders`
   */
  private stateAfter({ state, stateBefore }: Configuration, entry: Entry, readers: number): number {
    const after = this.problem.step(state, entry);
    if (after === NONE) return NONE;
    if (entry.isOptional && (after === state || this.problem.isUseless(after))) return NONE;
    const isReader = entry.requires === state && !entry.isOptional;
    if (after !== state && readers > (isReader ? 1 : 0)) return NONE;
    return stateBefore !== NONE && this.problem.step(stateBefore, entry) === after ? NONE : after;
  }

  /**
   * Counts the mandatory operations that could never be linearized if the current state were
   * overwritten. Returns Infinity if one of them has not been called yet.
   */
  private countStrandedReaders({ state, called, pending }: Configuration): number {
    if ((this.lastWriter.get(state) ?? NONE) >= called) return 0;
    if (pending.some(({ writes }) => writes === state)) return 0;
    if ((this.lastReader.get(state) ?? NONE) >= called) return Infinity;
    return pending.filter(({ requires, isOptional }) => requires === state && !isOptional).length;
  }

  /** Admits the operations called before the next deadline, and linearizes all legal reads. */
  private advance(
    from: Pick<Configuration, 'called' | 'pending' | 'uses'>,
    state: number,
    last?: number,
    stateBefore = NONE,
  ): Configuration {
    const { bounded, problem } = this;
    const isWaiting = (entry: Entry) => !entry.isReadOnly || problem.step(state, entry) === NONE;
    const pending = from.pending.filter(isWaiting);
    if (pending.length < from.pending.length) stateBefore = NONE;
    let { called } = from;
    for (; called < bounded.length; called++) {
      const entry = bounded[called]!;
      if (entry.call > (pending[0]?.deadline ?? Infinity)) break;
      if (!isWaiting(entry)) continue;
      const place = pending.findLastIndex(({ deadline }) => deadline <= entry.deadline) + 1;
      pending.splice(place, 0, entry);
    }
    this.meter.steps += VISIT_STEPS + pending.length;
    return { state, called, pending, uses: from.uses, last, stateBefore };
  }

  /** Whether the configuration has already failed with a subset of the current `uses`. */
  private isDeadEnd(configuration: Configuration, isGreedy: boolean): boolean {
    const failures = this.deadEnds.get(configuration.called)?.get(keyOf(configuration));
    return failures?.some((uses) => isGreedy || this.areAllUsed(uses)) ?? false;
  }

  private areAllUsed(uses: Use | undefined): boolean {
    for (let use = uses; use !== undefined && !use.isOnPath; use = use.earlier) {
      this.meter.steps++;
      if (use.position >= use.queue.used) return false;
    }
    return true;
  }

  private addDeadEnd(configuration: Configuration): void {
    if (++this.deadEndCount % DEAD_ENDS_MAX === 0) this.deadEnds.clear();
    const { called, uses } = configuration;
    append(
      this.deadEnds.getOrInsertComputed(called, () => new Map()),
      keyOf(configuration),
      uses,
    );
  }
}

function keyOf({ state, called, pending }: Configuration): string {
  // Offsets from `called` are shorter than indexes.
  return [state, ...pending.map(({ index }) => index - called)].join();
}

/** Adds an item to the list that a map holds under `key`. */
export function append<K, V>(lists: Map<K, V[]>, key: K, item: V): void {
  lists.getOrInsert(key, []).push(item);
}
