/** The subset of the custom matcher API that jest and vitest share and that ringsim uses. */

import type { RunningTest } from '../api/search/test-command';
import type { ObservedRun } from './observation';
import type { Address } from '../host/base/address';

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- matches both frameworks' types
type Tester = (a: any, b: any, customTesters: any[]) => boolean | undefined;

/** What a matcher found in a run, including its `.not`. */
export interface Judgment {
  readonly verdict: 'pass' | 'fail' | 'unknown';
  /** Tells apart the ways in which the matcher can fail. */
  readonly code: string;
  /** What the matcher's arguments refer to, if another run could give them another meaning. */
  readonly subject: string | undefined;
  /** The node whose failure the matcher expects others to notice. */
  readonly failed: Address | undefined;
}

/** Evaluates a matcher with the same arguments on another run. */
export type Rejudge = (run: ObservedRun) => Judgment;

export interface MatcherContext extends RunningTest {
  /** Added by ringsim. */
  readonly rejudge?: Rejudge;
  readonly isNot?: boolean;
  /** Added in Jest 29.4. */
  readonly customTesters?: Tester[];
  equals(a: unknown, b: unknown, customTesters?: Tester[]): boolean;
  readonly utils: {
    readonly iterableEquality: Tester;
    readonly subsetEquality: Tester;
    stringify(value: unknown, maxDepth?: number): string;
    matcherHint(
      name: string,
      received?: string,
      expected?: string,
      options?: { isNot?: boolean; secondArgument?: string },
    ): string;
    EXPECTED_COLOR(text: string): string;
    RECEIVED_COLOR(text: string): string;
  };
}

export interface MatcherResult {
  readonly pass: boolean;
  message(): string;
  /** Undefined unless the matcher received a run. */
  readonly judgment?: Judgment;
}

/** The testers with which `equals` compares as `toMatchObject` does. */
export function subsetTesters({ customTesters = [], utils }: MatcherContext): Tester[] {
  return [...customTesters, utils.iterableEquality, utils.subsetEquality];
}
