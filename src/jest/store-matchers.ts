/** Matchers for the key-value store: replication and operation outcomes. */

import { type MatcherContext, type MatcherResult, subsetTesters } from './matcher';
import { ReplicaTracker } from '../analysis/state/replica-tracker';
import { type ClientOperation, endEventOf } from '../history/operation';
import type { OperationHandle } from '../api/simulation/operations';
import type { ViewFor } from '../host/base/events';
import type { Outcome } from '../hash-table/messages/store-events';
import { count, oneOf, text, type Validator } from '../common/validators';
import { omitUndefined } from '../common/omit-undefined';
import { containsPattern, isAsymmetric, type Pattern, resolveNode } from '../history/event-pattern';
import { ALL_OPERATIONS, REASONS } from '../hash-table/messages/store-messages';
import {
  expectedTypeOf,
  formatRunDuration,
  formatRunTime,
  names,
  type ObservedRun,
  requireRun,
  requireNumber,
  resolveContained,
  ticksWithin,
} from './observation';
import { isEmpty, buildResult } from './result';
import { notApplicable } from '../analysis/checks/applicability';
import { NEEDS_STORE } from '../scenario/validate/assertions';
import type { TicksOrDuration } from '../scenario/values/ticks';
import { requireOptions } from '../api/require-options';
import { quoteValue } from '../common/quote-value';

/** Options for `toReplicate`. */
export interface Replication {
  /**
   * Number of live replicas that must hold the key. Defaults to the scenario's replication factor,
   * or to the number of live nodes if that is lower.
   */
  readonly copies?: number;
  /**
   * The longest period for which the key may be under-replicated after its first
   * acknowledged write. By default, only the state at the current tick is checked.
   */
  readonly within?: TicksOrDuration;
}

const STILL_OWNER = '`ring: operator` does not re-replicate until the owner is removed';

export function toReplicate(
  this: MatcherContext,
  received: unknown,
  key: string,
  replication: Replication = {},
): MatcherResult {
  const run = requireRun(received, 'toReplicate');
  // Throw, so that `.not` cannot pass either.
  if (run.scenario.cluster.store === undefined) throw new TypeError(`toReplicate ${NEEDS_STORE}`);
  const skipped = notApplicable('replicated', run.scenario);
  if (skipped !== undefined) throw new TypeError(`toReplicate ${skipped.reason}`);
  if (typeof key !== 'string')
    throw new TypeError(`key must be a string, but got ${JSON.stringify(key)}`);
  requireOptions(replication, ['copies', 'within']);
  const { cluster } = run.scenario;
  const { copies: wanted = cluster.store!.replicas } = replication;
  requireNumber(wanted, 'copies', 1);
  const within = ticksWithin(replication.within, run);
  const copies = ReplicaTracker.of(run.scenario, wanted);
  const required = () => replication.copies ?? Math.max(1, Math.min(wanted, copies.up.size));
  const isShort = () =>
    copies.liveReplicas(key).length - copies.liveReplicasLacking(key).length < required();
  const expiresAt = () => {
    const state = copies.keys.get(key);
    return state?.isWritten === true ? state.expiresAt : 0;
  };
  const isUnseen = () => copies.unseenWrites.has(copies.keys.get(key)!);
  const longest = longestPeriod(run, copies, () => (isShort() && !isUnseen() ? expiresAt() : 0));
  const state = copies.keys.get(key);
  const holders = copies.holders(key);
  const lacking = copies.liveReplicasLacking(key);
  const down = copies.replicasOf(key).filter((node) => !copies.liveReplicas(key).includes(node));
  const isWritten = run.now < expiresAt();
  const isInTime = within === undefined || longest <= within;
  const limit =
    within === undefined
      ? ''
      : `, never under-replicated for more than ${formatRunDuration(within, run)}`;
  return buildResult(
    this,
    run,
    'toReplicate',
    [key, isEmpty(replication) ? undefined : replication],
    {
      pass: isWritten && !isShort() && isInTime,
      code: isWritten ? 'written' : 'not written',
      expected: `${required()} ${required() === 1 ? 'copy' : 'copies'} of ${JSON.stringify(key)} on its replicas${limit}`,
      received: isWritten
        ? [
            `${holders.length} ${holders.length === 1 ? 'copy' : 'copies'}${holders.length === 0 ? '' : `, on ${names(holders)}`}`,
            ...(lacking.length === 0 ? [] : [`missing on ${names(lacking)}`]),
            ...(down.length === 0 ? [] : [`down: ${names(down)}`, STILL_OWNER]),
            `longest under-replicated period: ${formatRunDuration(longest, run)}`,
          ]
        : [
            state?.isWritten === true
              ? 'its value has expired'
              : 'the key has no acknowledged value',
          ],
      toExplain: () => (isWritten && this.isNot !== true ? state!.writtenBy : undefined),
    },
  );
}

/**
 * Replays a run into the tracker, and returns the longest time for which a condition held. Only the
 * state at the end of a tick counts, so a copy that exists for no time does not end a period.
 * @param holdsUntil returns the tick until which the condition holds if nothing more happens
 */
function longestPeriod(
  run: ObservedRun,
  tracker: ReplicaTracker,
  holdsUntil: () => number,
): number {
  let longest = 0;
  let since = 0;
  let tick = 0;
  const advanceTo = (next: number) => {
    const until = holdsUntil();
    // Between two samples, only the second can show that the period has lasted.
    if (tracker.isCurrent) longest = Math.max(longest, Math.min(until, next) - since);
    if (until < next) since = next;
    tick = next;
  };
  run.events.replayInto({
    kinds: tracker.kinds,
    on(event: ViewFor<ReplicaTracker>) {
      if (event.time > tick) advanceTo(event.time);
      tracker.on(event);
    },
  });
  advanceTo(run.now);
  return longest;
}

const OUTCOMES: readonly string[] = ['ok', 'fail', 'unknown'] satisfies Outcome[];

/** The values that each property of an operation can have. */
const PROPERTIES: Readonly<Record<keyof ClientOperation, Validator>> = {
  id: text,
  client: count,
  request: count,
  operation: oneOf(...ALL_OPERATIONS),
  key: text,
  value: text,
  replaced: text,
  coordinator: text,
  invokedAt: count,
  completedAt: count,
  outcome: oneOf(...OUTCOMES),
  reason: oneOf(...REASONS.filter((reason) => reason !== ''), 'coordinator down'),
};

/**
 * An outcome, or a subset of an operation's properties. An asymmetric matcher may stand for either,
 * or for the value of a property.
 */
export type ExpectedOutcome = Outcome | { readonly [K in keyof ClientOperation]?: unknown };

export function toHaveOutcome(
  this: MatcherContext,
  received: unknown,
  operation: OperationHandle | string,
  outcome: ExpectedOutcome,
): MatcherResult {
  const run = requireRun(received, 'toHaveOutcome');
  const id = idOf(operation);
  const found = run.operations.find((candidate) => candidate.id === id);
  requireOwnOperation(operation, found, run);
  if (typeof outcome === 'string' && !OUTCOMES.includes(outcome)) {
    throw new TypeError(
      `unknown outcome ${JSON.stringify(outcome)}; expected one of: ${OUTCOMES.join(', ')}`,
    );
  }
  const isOutcome = typeof outcome === 'string' || comparesOutcomes(outcome);
  const expected = resolveProperties(isOutcome ? { outcome } : outcome, run);
  const testers = subsetTesters(this);
  const pass = found !== undefined && this.equals(found, expected, testers);
  return buildResult(this, run, 'toHaveOutcome', [id, outcome], {
    pass,
    code: `${found?.outcome ?? 'not started'}: ${found?.reason ?? ''}`,
    subject: found && `${found.operation} ${found.key}`,
    expected: `${id} to have outcome ${this.utils.stringify(outcome)}`,
    negated: `${id} not to have outcome ${this.utils.stringify(outcome)}`,
    received: [
      found === undefined ? 'the operation has not started' : describeOperation(found, run),
    ],
    toExplain: () => (found === undefined ? undefined : endEventOf(found, run.events)),
  });
}

/**
 * Whether `expected` is an asymmetric matcher for an outcome, and not for a whole operation. A custom
 * matcher declares no type, so it counts if it tells outcomes apart.
 */
function comparesOutcomes(expected: unknown): boolean {
  if (!isAsymmetric(expected)) return false;
  if (expectedTypeOf(expected) === 'string') return true;
  try {
    return new Set(OUTCOMES.map((each) => expected.asymmetricMatch(each))).size > 1;
  } catch {
    // A matcher for operations need not accept a string.
    return false;
  }
}

/** Returns the properties with the coordinator's usual name. Throws if no operation can have them. */
function resolveProperties(expected: Pattern, run: ObservedRun): Pattern {
  if (isAsymmetric(expected))
    return resolveContained(expected, (fields) => resolveProperties(fields, run));
  requireOptions(expected, Object.keys(PROPERTIES));
  for (const [name, validate] of Object.entries(PROPERTIES)) {
    const value = expected[name];
    if (value !== undefined && !isAsymmetric(value)) validate(value, name);
  }
  const { coordinator, outcome } = expected;
  if (isAsymmetric(outcome) && !OUTCOMES.some((each) => outcome.asymmetricMatch(each)))
    throw new TypeError(`the matcher accepts none of the outcomes: ${OUTCOMES.join(', ')}`);
  if (typeof coordinator !== 'string') return expected;
  return { ...expected, coordinator: resolveNode('coordinator', coordinator, run.scenario) };
}

/** Throws unless the run has the operation or is about to start it, so that no mix-up can pass. */
function requireOwnOperation(
  given: OperationHandle | string,
  found: ClientOperation | undefined,
  run: ObservedRun,
): void {
  const id = idOf(given);
  const { step } = Object(given) as OperationHandle;
  // The fields of a handle throw while its operation is pending.
  const { operation, key, invokedAt } = Object(step ? {} : given) as Partial<ClientOperation>;
  if (found === undefined) {
    const mayStart = run.now < run.scenario.durationTicks && (step?.at ?? Infinity) >= run.now;
    if (typeof given === 'string' || !mayStart) throw new TypeError(unknownOperation(id, run));
    return;
  }
  // Every run numbers its operations alike, so only the request tells them apart.
  const planned = step && run.record().plan.operations.find((each) => each.id === id);
  const actual = { ...found, step: { ...planned, coordinator: planned?.asked } };
  if (containsPattern(actual, omitUndefined({ step, operation, key, invokedAt }))) return;
  throw new TypeError(
    `the operation ${JSON.stringify(id)} is from another run; pass the run that started it to expect`,
  );
}

/** Returns the ID of an operation. Throws a TypeError if given neither a handle nor a step name. */
function idOf(operation: unknown): string {
  const id: unknown =
    typeof operation === 'string'
      ? operation
      : (operation as Partial<OperationHandle> | null | undefined)?.id;
  if (typeof id === 'string') return id;
  throw new TypeError('toHaveOutcome requires an operation handle or a step name');
}

function describeOperation(found: ClientOperation, run: ObservedRun): string {
  const { operation, key, coordinator, outcome, reason, invokedAt, completedAt } = found;
  const { value } = found;
  const what = `${operation} of ${JSON.stringify(key)} via ${coordinator ?? 'a node that was down'}`;
  const end =
    completedAt === undefined
      ? 'never completed'
      : `completed at ${formatRunTime(completedAt, run)}`;
  return `${outcome}: ${what}, started at ${formatRunTime(invokedAt, run)}, ${end}${value === undefined ? '' : `, value ${quoteValue(value)}`}${reason === undefined ? '' : `, reason: ${reason}`}`;
}

function unknownOperation(id: string, { operations }: ObservedRun): string {
  const ids = operations.slice(0, 5).map(({ id }) => JSON.stringify(id));
  const more = operations.length > 5 ? ` and ${operations.length - 5} more` : '';
  return `unknown operation ${JSON.stringify(id)}; the run has ${ids.length === 0 ? 'no operations' : ids.join(', ')}${more}`;
}
