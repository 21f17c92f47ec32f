/** Translates the operations on one key, and their model, into problems for the search. */

import { InputError } from '../../common/input-error';
import type { HistoryOperation, Model } from './model';
import {
  type Allowance,
  type Entry,
  type Meter,
  NONE,
  type Problem,
  Search,
  type SearchResult,
} from './search';
import { type TextKey, valueKey } from './value-key';
import { findZoneConflict } from './zones';

/** The model's description of an operation, with states as numbers. */
interface Traits extends Pick<
  Entry,
  'index' | 'call' | 'deadline' | 'isReadOnly' | 'requires' | 'writes'
> {
  readonly output: unknown;
  /** The `kind` of the operation's footprint, if footprints are used. */
  readonly kind: string | undefined;
}

/** Gives one number to all the states that the operations of a search cannot tell apart. */
interface StateSpace extends Pick<Problem, 'isUseless'> {
  readonly numberOf: (state: unknown) => number;
  /** Converts the number of a state in a footprint. */
  readonly merge: (state: number) => number;
}

/** Storing a composite state costs one step per this many characters, which bounds memory use. */
const CHARACTERS_PER_STEP = 4;
const LONG_TEXT = 1_024;

export class Partition {
  /** The operations, ordered by call time. */
  readonly operations: readonly HistoryOperation[];
  private readonly traits: readonly Traits[];
  private readonly hasFootprints: boolean;
  private readonly states: unknown[] = [];
  private readonly texts = new Map<string, number>();
  private readonly primitiveStates = new Map<unknown, number>();
  private readonly compositeStates = new Map<unknown, number>();
  private readonly initial: number;

  constructor(
    private readonly model: Model<unknown, unknown>,
    operations: readonly HistoryOperation[],
    readonly meter: Meter,
  ) {
    this.operations = operations.toSorted((a, b) => a.invokedAt - b.invokedAt);
    this.initial = this.numberOf(model.initial);
    this.hasFootprints = operations.every(
      (operation) => model.footprint?.(operation.input, outputOf(operation)) !== undefined,
    );
    this.traits = this.operations.map((operation, index) => {
      const { input, invokedAt, completedAt = Infinity } = operation;
      const output = outputOf(operation);
      const footprint = this.hasFootprints ? model.footprint!(input, output) : undefined;
      return {
        index,
        call: invokedAt,
        deadline: completedAt,
        output,
        isReadOnly: model.isReadOnly?.(input, output) ?? false,
        kind: footprint?.kind,
        requires: this.numberOf(footprint?.requires),
        writes: this.numberOf(footprint?.writes),
      };
    });
  }

  /** Returns the indexes of the operations with a known outcome, in order of completion. */
  completed(): number[] {
    return this.traits
      .filter(({ deadline }) => deadline < Infinity)
      .sort((a, b) => a.deadline - b.deadline)
      .map(({ index }) => index);
  }

  /** Returns the indexes of a few operations that appear to conflict, in order of completion. */
  suspects(): number[] | undefined {
    return findZoneConflict(this.traits, this.states.length, this.initial);
  }

  /**
   * Searches for a linearization of the `mandatory` operations and any subset of the others.
   * @param mandatory indexes of operations with a known outcome
   */
  search(mandatory: readonly number[], allowance: Allowance): SearchResult {
    const { model, meter, traits } = this;
    meter.steps += traits.length;
    const isMandatory = new Uint8Array(traits.length);
    let start = Infinity;
    let end = -Infinity;
    for (const index of mandatory) {
      isMandatory[index] = 1;
      start = Math.min(start, traits[index]!.call);
      end = Math.max(end, traits[index]!.deadline);
    }
    const relevant = traits.filter(
      ({ index, call, isReadOnly }) => isMandatory[index] === 1 || (!isReadOnly && call <= end),
    );
    // With footprints, operations that precede all mandatory ones need no search: the state that
    // they leave is one that they wrote.
    const isEarly = ({ deadline }: Traits) => this.hasFootprints && deadline < start;
    const searched = relevant.filter((each) => !isEarly(each));
    const states = this.stateSpace(searched);
    const starts = new Map<number, number | undefined>([[this.initial, undefined]]);
    for (const { index, writes } of relevant.filter(isEarly).reverse())
      if (!starts.has(states.merge(writes))) starts.set(states.merge(writes), index);
    const step = (state: number, { index }: Entry) => {
      meter.steps++;
      const before = this.states[state];
      const after = model.step(before, this.operations[index]!.input, traits[index]!.output);
      return after === undefined ? NONE : after === before ? state : states.numberOf(after);
    };
    const entries = this.entriesOf(searched, isMandatory, starts, states);
    return new Search({ entries, starts, step, isUseless: states.isUseless }, meter).run(allowance);
  }

  private entriesOf(
    searched: readonly Traits[],
    isMandatory: Uint8Array,
    starts: Problem['starts'],
    { merge }: StateSpace,
  ): Entry[] {
    const writers = new Int32Array(this.states.length);
    const neededBy = new Float64Array(this.states.length).fill(Infinity);
    for (const { index, deadline, requires, writes } of searched) {
      if (writes !== NONE) writers[writes]!++;
      if (requires !== NONE && !starts.has(requires) && isMandatory[index] === 1)
        neededBy[requires] = Math.min(neededBy[requires]!, deadline);
    }
    const groups = new Map<unknown, number>();
    return searched.map(({ index, call, deadline, output, isReadOnly, kind, requires, writes }) => {
      // The only writer of a state must take effect before the first reader of that state returns.
      const due = writes !== NONE && writers[writes] === 1 ? neededBy[writes]! : Infinity;
      const behavior = isReadOnly
        ? undefined
        : kind === undefined
          ? valueKey([this.operations[index]!.input, output])
          : `${requires} ${merge(writes)} ${kind}`;
      if (behavior !== undefined && !groups.has(behavior)) groups.set(behavior, index);
      return {
        index,
        call,
        deadline: Math.max(call, Math.min(deadline, due)),
        isOptional: isMandatory[index] === 0 && due === Infinity,
        isReadOnly,
        group: groups.get(behavior) ?? index,
        requires,
        writes: merge(writes),
      };
    });
  }

  private stateSpace(searched: readonly Traits[]): StateSpace {
    let merged: number | undefined;
    if (this.hasFootprints) {
      const isRequired = new Uint8Array(this.states.length);
      for (const { requires } of searched) if (requires !== NONE) isRequired[requires] = 1;
      const merge = (state: number) =>
        state === NONE || state === this.initial || isRequired[state] === 1
          ? state
          : (merged ??= state);
      return { merge, numberOf: (state) => merge(this.numberOf(state)), isUseless: () => false };
    }
    const useful = this.model.usefulStates?.(searched.map(({ index }) => this.operations[index]!));
    return {
      merge: (state) => state,
      numberOf: (state) =>
        useful?.has(state) === false ? (merged ??= this.numberOf(state)) : this.numberOf(state),
      isUseless: (state) => state === merged,
    };
  }

  private numberOf(state: unknown): number {
    if (state === undefined) return NONE;
    const isComposite = typeof state === 'object' && state !== null;
    const key = isComposite ? compositeKey(state, (text) => this.textKey(text)) : state;
    const numbers = isComposite ? this.compositeStates : this.primitiveStates;
    if (isComposite) this.meter.steps += Math.ceil((key as string).length / CHARACTERS_PER_STEP);
    return numbers.getOrInsertComputed(key, () => this.states.push(state) - 1);
  }

  /** A long text is stored once, however many states have it. Each operation may bring one for free. */
  private textKey(text: string): string {
    if (text.length < LONG_TEXT) return JSON.stringify(text);
    const { texts } = this;
    if (!texts.has(text)) {
      texts.set(text, texts.size);
      if (texts.size > this.operations.length)
        this.meter.steps += Math.ceil(text.length / CHARACTERS_PER_STEP);
    }
    return `@${texts.get(text)}`;
  }
}

function compositeKey(state: object, textKey: TextKey): string {
  const key = valueKey(state, textKey);
  if (key !== undefined) return key;
  throw new InputError(
    'model',
    'cannot compare states that contain functions or class instances; use primitives, arrays, plain objects, maps and sets',
  );
}

export function hasKnownOutcome({ completedAt = Infinity }: HistoryOperation): boolean {
  return completedAt < Infinity;
}

/** Returns the output of an operation, or undefined if its outcome is unknown. */
export function outputOf<Output>(operation: HistoryOperation<unknown, Output>): Output | undefined {
  return hasKnownOutcome(operation) ? operation.output : undefined;
}
