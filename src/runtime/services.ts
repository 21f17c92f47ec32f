/** What the simulator provides to the simulated `ringsim/check` and `ringsim/client`. */

import type { SourceSite } from './process-types';

/** A use of `ringsim/check`. `release` marks the end of the work of `exclusively`. */
export type Assertion = { readonly name: string } & (
  | { readonly assertion: 'always' | 'sometimes'; readonly holds: boolean }
  | { readonly assertion: 'increasing'; readonly value: number | bigint }
  | { readonly assertion: 'exclusively' | 'release' }
  | { readonly assertion: 'assert'; readonly failure?: string }
  | { readonly assertion: 'linearizable'; readonly holds: boolean; readonly detail: string }
);

export interface CallDescription {
  readonly command: string;
  readonly key: string;
  readonly args: readonly string[];
}

export interface Services {
  /** The name of the `test.simulate` that the process runs, if its program is a test file. */
  readonly test: string | undefined;
  assert(assertion: Assertion, site: SourceSite | undefined): void;
  /** Announces a history that `linearizable` will judge when the process exits. */
  beginHistory(site: SourceSite | undefined): void;
  /** Enters or leaves `withFaults`, and calls `done` once the faults have begun or ended. */
  faults(phase: 'entered' | 'left', site: SourceSite | undefined, done: () => void): void;
  /** Runs a fault step, given as JSON in the syntax of a scenario file, and then calls `done`. */
  inject(json: string, site: SourceSite | undefined, done: () => void): void;
  /** Reports a call of `eventually`. */
  waits(limitMs: number): void;
  /** Reports a call of `ringsim/client`, before any of its messages is sent. */
  called(request: number, call: CallDescription, site: SourceSite | undefined): void;
  replied(request: number, reply: string, isError: boolean): void;
  /** Reports a call that will never settle. See `AppDropped`. */
  dropped(command: string, site: SourceSite | undefined): void;
}
