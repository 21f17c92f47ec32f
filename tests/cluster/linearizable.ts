/**
 * Judges what clients saw of one key: whether there is an order of all operations, each at some moment between its
 * question and its answer, in which every read gives what was written last (linearizability: Herlihy and Wing, 1990).
 * The check of simulations, `src/analysis/checks/trackers/stale-read-detector.ts`, asks for less: a delete that may have happened explains
 * every later read of nothing, and reads may alternate between writes of one time.
 *
 * The search keeps what may be so after each answer ("just in time": Lowe, 2017). It relies on no value being written
 * twice. A write of unknown end is placed where somebody reads what it left, or nowhere: anywhere else it changes
 * nothing that anybody sees.
 */

export interface Operation {
  readonly kind: 'put' | 'delete' | 'read';
  /** Questions and answers are numbered together: no two are at one time. */
  readonly askedAt: number;
  /** Infinity for a write of unknown end. */
  readonly answeredAt: number;
  /** What was written, or found; undefined for nothing. */
  readonly value: string | undefined;
}

/** What a key may hold now. */
interface Possible {
  readonly value: string | undefined;
  /** Operations that have happened for it, and have no answer yet. */
  readonly done: readonly Operation[];
  /** How many deletes of unknown end have happened for it. */
  readonly deletes: number;
}

/** Comes right after the answer that shows that a write has happened. */
const SHOWN = 0.5;

export class KeyJudge {
  private possible: readonly Possible[] = [{ value: undefined, done: [], deletes: 0 }];
  /** Deletes of unknown end so far. */
  private deletes = 0;
  /** Puts of unknown end that nobody has read. */
  private unread: readonly Operation[] = [];

  /** What the key may hold now. */
  get values(): readonly (string | undefined)[] {
    return this.possible.map(({ value }) => value);
  }

  /**
   * Goes on where it left off.
   * @param operations all that were asked since; none is under way
   * @returns the first whose answer nothing explains; undefined where all have a place
   */
  judge(operations: readonly Operation[]): Operation | undefined {
    const pending = new Set<Operation>();
    for (const { operation, isAnswer } of inOrder(this.withEnds(operations))) {
      if (isAnswer) {
        this.possible = this.after(operation, pending);
        pending.delete(operation);
        if (this.possible.length === 0) return operation;
      } else if (operation.answeredAt === Infinity) this.deletes++;
      else pending.add(operation);
    }
    return undefined;
  }

  /** A put of unknown end has ended once somebody has read it; until then it is left out. */
  private withEnds(operations: readonly Operation[]): Operation[] {
    const readAt = new Map<string | undefined, number>();
    for (const { kind, value, answeredAt } of operations) {
      if (kind === 'read') readAt.set(value, Math.min(readAt.get(value) ?? Infinity, answeredAt));
    }
    const isOpen = ({ kind, answeredAt }: Operation) => kind === 'put' && answeredAt === Infinity;
    const open = [...this.unread, ...operations.filter(isOpen)];
    this.unread = open.filter(({ value }) => !readAt.has(value));
    const shown = open.filter(({ value }) => readAt.has(value));
    return [
      ...operations.filter((operation) => !isOpen(operation)),
      ...shown.map((put) => ({ ...put, answeredAt: readAt.get(put.value)! + SHOWN })),
    ];
  }

  /** What may be so once an operation has happened, after any of the others that are pending. */
  private after(ending: Operation, pending: ReadonlySet<Operation>): Possible[] {
    const found = new Map<string, Possible>();
    const seen = new Set<string>();
    const places = new Map([...pending].map((operation, place) => [operation, place] as const));
    const nameOf = ({ value, done }: Possible) =>
      [...done.map((each) => places.get(each)!).sort(), value].join(' ');
    const search = (possible: Possible) => {
      const { done } = possible;
      if (done.includes(ending)) {
        const rest = { ...possible, done: done.filter((each) => each !== ending) };
        const name = nameOf(rest);
        // Whatever else is the same: fewer deletes leave more to explain what comes.
        if (rest.deletes < (found.get(name)?.deletes ?? Infinity)) found.set(name, rest);
        return;
      }
      const name = `${possible.deletes} ${nameOf(possible)}`;
      if (seen.has(name)) return;
      seen.add(name);
      for (const next of pending) {
        const then = done.includes(next) ? undefined : this.with(possible, next);
        if (then !== undefined) search(then);
      }
    };
    for (const possible of this.possible) search(possible);
    return [...found.values()];
  }

  /** Undefined where the operation cannot have happened now. */
  private with({ value, done, deletes }: Possible, next: Operation): Possible | undefined {
    const then = [...done, next];
    if (next.kind !== 'read') return { value: next.value, done: then, deletes };
    if (next.value === value) return { value, done: then, deletes };
    if (next.value !== undefined || deletes === this.deletes) return undefined;
    return { value: undefined, done: then, deletes: deletes + 1 };
  }
}

function inOrder(operations: readonly Operation[]) {
  return operations
    .flatMap((operation) => [
      { operation, time: operation.askedAt, isAnswer: false },
      { operation, time: operation.answeredAt, isAnswer: true },
    ])
    .filter(({ time }) => time < Infinity)
    .sort((a, b) => a.time - b.time);
}
