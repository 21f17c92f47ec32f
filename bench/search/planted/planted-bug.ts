export interface Patch {
  /** The file to patch, relative to `src`. */
  readonly file: string;
  /** The source text that `wrong` replaces. It must occur exactly once. */
  readonly right: string;
  readonly wrong: string;
}

/** A deliberate change to one place in the node code, which a search must find. */
export interface PlantedBug extends Patch {
  readonly name: string;
  /** The misbehavior that the bug causes. */
  readonly effect: string;
  /** Removes further safeguards, which would hide the bug. */
  readonly also?: Patch | readonly Patch[];
  /** The scenario to search, relative to the project root; `store.yaml` by default. */
  readonly scenario?: string;
  /** The only check that counts, if the scenario's own faults make correct code fail others. */
  readonly check?: string;
  /** Whether `file` is a custom store, which the scenario runs. */
  readonly isStore?: true;
  /** Whether the search is known to need more than its budget. A unit test must cover such a bug. */
  readonly isKnownMiss?: true;
}
