/** A deliberate change to one place in the node code, which a search must find. */
export interface PlantedBug {
  readonly name: string;
  /** What goes wrong by it. */
  readonly effect: string;
  /** Below `src/node`. */
  readonly file: string;
  /** Stands there once, and is replaced. */
  readonly right: string;
  readonly wrong: string;
  /** The scenario to search, relative to the project root; `store.yaml` by default. */
  readonly scenario?: string;
}
