/**
 * Checks the history of one key for linearizability (Herlihy and Wing, 1990): each operation must
 * appear to take effect at one instant between its request and its response, and each read must
 * return the latest write.
 *
 * This is stricter than the simulator's stale-read detector, which lets one indeterminate delete
 * explain every later empty read, and lets reads alternate between concurrent writes.
 *
 * The search tracks the set of possible states after each response (just-in-time linearization;
 * Lowe, 2017). It requires unique values. An indeterminate write is linearized only if a read
 * observes it, because otherwise it cannot affect the result.
 */

export interface Operation {
  readonly kind: 'put' | 'delete' | 'read';
  /** Logical time. No two requests or responses have the same time. */
  readonly invokedAt: number;
  /** Infinity for an indeterminate write, whose outcome is unknown. */
  readonly completedAt: number;
  /** The value written or read; undefined for a delete or a missing key. */
  readonly value: string | undefined;
}

/** One possible state of the key. */
interface KeyState {
  readonly value: string | undefined;
  /** Operations that are linearized in this state but have no response yet. */
  readonly done: readonly Operation[];
  /** Number of indeterminate deletes that are linearized in this state. */
  readonly deletes: number;
}

/** Places the end of an indeterminate put just after the first read that observes it. */
const OBSERVED_DELAY = 0.5;

export class LinearizabilityChecker {
  private possible: readonly KeyState[] = [{ value: undefined, done: [], deletes: 0 }];
  /** Number of indeterminate deletes so far. */
  private deletes = 0;
  /** Indeterminate puts that no read has observed. */
  private unread: readonly Operation[] = [];

  /** The values that the key may currently have. */
  get values(): readonly (string | undefined)[] {
    return this.possible.map(({ value }) => value);
  }

  /**
   * Checks the next batch of the history.
   * @param operations all operations since the previous call; none may be in flight
   * @returns the first operation that cannot be linearized, or undefined if there is none
   */
  check(operations: readonly Operation[]): Operation | undefined {
    const pending = new Set<Operation>();
    for (const { operation, isResponse } of sortedEvents(
      this.resolveIndeterminatePuts(operations),
    )) {
      if (isResponse) {
        this.possible = this.after(operation, pending);
        pending.delete(operation);
        if (this.possible.length === 0) return operation;
      } else if (operation.completedAt === Infinity) this.deletes++;
      else pending.add(operation);
    }
    return undefined;
  }

  /** Gives each observed indeterminate put an end time, and defers the unobserved ones. */
  private resolveIndeterminatePuts(operations: readonly Operation[]): Operation[] {
    const readAt = new Map<string | undefined, number>();
    for (const { kind, value, completedAt } of operations) {
      if (kind === 'read') readAt.set(value, Math.min(readAt.get(value) ?? Infinity, completedAt));
    }
    const isOpen = ({ kind, completedAt }: Operation) => kind === 'put' && completedAt === Infinity;
    const open = [...this.unread, ...operations.filter(isOpen)];
    this.unread = open.filter(({ value }) => !readAt.has(value));
    const observed = open.filter(({ value }) => readAt.has(value));
    return [
      ...operations.filter((operation) => !isOpen(operation)),
      ...observed.map((put) => ({ ...put, completedAt: readAt.get(put.value)! + OBSERVED_DELAY })),
    ];
  }

  /** The possible states after `ending`, which any subset of the pending operations may precede. */
  private after(ending: Operation, pending: ReadonlySet<Operation>): KeyState[] {
    const found = new Map<string, KeyState>();
    const seen = new Set<string>();
    const indexes = new Map([...pending].map((operation, index) => [operation, index] as const));
    const nameOf = ({ value, done }: KeyState) =>
      [...done.map((each) => indexes.get(each)!).sort(), value].join(' ');
    const search = (possible: KeyState) => {
      const { done } = possible;
      if (done.includes(ending)) {
        const rest = { ...possible, done: done.filter((each) => each !== ending) };
        const name = nameOf(rest);
        // Of two otherwise equal states, the one that used fewer deletes allows more histories.
        if (rest.deletes < (found.get(name)?.deletes ?? Infinity)) found.set(name, rest);
        return;
      }
      const name = `${possible.deletes} ${nameOf(possible)}`;
      if (seen.has(name)) return;
      seen.add(name);
      for (const next of pending) {
        const then = done.includes(next) ? undefined : this.apply(possible, next);
        if (then !== undefined) search(then);
      }
    };
    for (const possible of this.possible) search(possible);
    return [...found.values()];
  }

  /** Applies an operation to a state. Returns undefined if the state contradicts it. */
  private apply({ value, done, deletes }: KeyState, next: Operation): KeyState | undefined {
    const then = [...done, next];
    if (next.kind !== 'read') return { value: next.value, done: then, deletes };
    if (next.value === value) return { value, done: then, deletes };
    if (next.value !== undefined || deletes === this.deletes) return undefined;
    return { value: undefined, done: then, deletes: deletes + 1 };
  }
}

function sortedEvents(operations: readonly Operation[]) {
  return operations
    .flatMap((operation) => [
      { operation, time: operation.invokedAt, isResponse: false },
      { operation, time: operation.completedAt, isResponse: true },
    ])
    .filter(({ time }) => time < Infinity)
    .sort((a, b) => a.time - b.time);
}
