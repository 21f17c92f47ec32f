/** What the runs of a search found, as plain data. */

import type { Untested } from '../../application/untested';
import type { Bounds } from '../coverage/bounds';
import type { Caveat } from '../coverage/caveats';
import type { CodeCoverage } from '../coverage/code-coverage';
import type { Coverage, KindCount } from '../coverage/coverage';
import type { Failure } from '../../run/failure-identity';
import type { PropertyReads } from '../coverage/property-reads';
import type { Tested } from '../coverage/tested';

/**
 * An event or a state that must occur in at least one run (`sometimes`), and the number of runs in
 * which it did.
 */
export interface Goal {
  /** Missing a `sometimes` condition fails a search. Missing another goal leaves it undecided. */
  readonly isCondition: boolean;
  readonly goal: string;
  readonly runs: number;
}

/** The details of a run that threw an exception or did not return from a handler. */
export interface Crash {
  /** ID of the event whose handler was running; 0 if no handler had run. */
  readonly event: number;
  readonly isHang: boolean;
}

interface Finding extends Failure {
  readonly crash?: Crash | undefined;
  /** True if it occurred without generated faults, although the search generates them. */
  readonly isAsWritten?: boolean | undefined;
}

export interface SeedResult extends CodeCoverage {
  /** The run's first failure, if any. */
  readonly failure?: Finding | undefined;
  /** An undecided check, if no check failed. The search may excuse it. */
  readonly undecided?: Finding | undefined;
  readonly goals: readonly Goal[];
  /** The failed checks that do not count against the search. */
  readonly broken?: readonly Failure[];
  /** Has 1 run for each check that was decided, and 0 for each that had to be but was not. */
  readonly decided?: readonly KindCount[];
  readonly caveats?: readonly Caveat[];
  /** Undefined if the run has other steps than the user wrote, or has thrown. */
  readonly untested?: readonly Untested[] | undefined;
  readonly coverage?: Coverage | undefined;
  readonly reads?: readonly PropertyReads[];
  readonly bounds?: Bounds | undefined;
  readonly tested?: Tested | undefined;
}

/** Runs that failed the same check, or left it undecided, with the same code and site. */
export interface FailureGroup extends Finding {
  readonly runs: number;
  /** The lowest seed in the group. */
  readonly seed: number;
}

export interface SearchResults extends CodeCoverage {
  readonly runs: number;
  readonly passed: number;
  /** Like `undecided`, this includes the runs that the verdict will excuse. */
  readonly unknown: number;
  /** The groups of failed runs, ordered by their lowest seed. */
  readonly failures: readonly FailureGroup[];
  /** The groups of undecided runs, ordered by their lowest seed. */
  readonly undecided: readonly FailureGroup[];
  /** A group for each check that broke under generated faults, but is not required under them. */
  readonly broken: readonly FailureGroup[];
  /** The number of runs that decided each check. */
  readonly decided: readonly KindCount[];
  readonly goals: readonly Goal[];
  readonly caveats: readonly Caveat[];
  /** Empty unless the search generates faults. */
  readonly coverage: Coverage;
  /** What the invariants and eventual properties read; undefined if none was traced. */
  readonly reads?: readonly PropertyReads[] | undefined;
  /** Undefined in the results of a release that did not measure them. */
  readonly bounds?: Bounds | undefined;
  /** Undefined without generated faults, with apps, and in the results of formats before version 9. */
  readonly tested?: Tested | undefined;
}
