/** Evaluates the user's own assertion on a run. */

import { InputError } from '../common/input-error';
import type { Run } from '../experiment/run';
import { limitAssertion } from '../experiment/run-limits';
import type { SimulationEvent } from '../history/event';
import { HangError } from '../simulation/hang-error';
import { ASSERTION, type Failure } from './failure-identity';

/** Checks a finished run, and fails by throwing or by returning false. It must be synchronous. */
export type Assertion = (run: Run) => unknown;

export interface AssertionFailure extends Failure {
  readonly thrown: unknown;
  /** The result of the assertion's last query of the event log. */
  readonly selected: readonly SimulationEvent[];
}

const QUERIES: readonly PropertyKey[] = ['where', 'filter', 'find', 'findLast', 'at'];

/** @throws InputError if the assertion is asynchronous */
export function evaluateAssertion(assertion: Assertion, run: Run): AssertionFailure | undefined {
  let selected: SimulationEvent[] = [];
  const events = new Proxy(run.events, {
    get(log, name) {
      const member: unknown = Reflect.get(log, name);
      if (!QUERIES.includes(name) || typeof member !== 'function') return member;
      return (...args: unknown[]) => {
        const found = member.apply(log, args) as SimulationEvent | SimulationEvent[] | undefined;
        selected = [found ?? []].flat();
        return found;
      };
    },
  });
  const failure = (code: string, thrown: unknown, site?: string) => {
    return { check: ASSERTION, code, site, reason: 'the assertion failed', thrown, selected };
  };
  let returned: unknown;
  try {
    limitAssertion(() => (returned = assertion(Object.assign(run, { events }))));
  } catch (thrown) {
    if (thrown instanceof HangError) throw thrown;
    return failure('thrown', thrown, framesOf(thrown));
  }
  if (returned === false) return failure('false', new Error('The assertion returned false.'));
  const promise = Object(returned) as Partial<PromiseLike<unknown>>;
  if (typeof promise.then !== 'function') return undefined;
  // An unhandled rejection would end the test process.
  promise.then(undefined, () => undefined);
  throw new InputError(
    'assertion',
    'must not be async or return a promise; the run has already finished',
  );
}

/**
 * Returns the stack inside the assertion, or the thrown value if it has none. This site is never
 * saved, so it can have columns, which distinguish the assertions on one line.
 */
function framesOf(thrown: unknown): string {
  const { stack } = Object(thrown) as Partial<Error>;
  if (typeof stack !== 'string') return String(thrown);
  const frames = stack.match(/^ +at .*:\d+\)?$/gm) ?? [];
  return frames.join('\n').split(` ${evaluateAssertion.name} (`)[0]!;
}
