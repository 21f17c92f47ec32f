/** Finds where a story ends: the failing event, the states there, and the events that produced them. */

import { sourceOfError } from '../../common/failure-site';
import { isConvergenceCheck } from '../../scenario/model/check-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { ChangeWatcher } from './state-changes';
import { findViolationEnd } from '../trace/violation-end';
import { PropertyReader } from './property-reader';
import type { Targets } from './select-calls';
import { anchorsOf, isLiveness, StuckWatcher } from './stuck';
import type { Failure, Read, Story } from '../model/story';
import { abbreviatePadding } from '../../scenario/values/value-padding';

export const PROPERTIES = ['invariants', 'eventually'];
const ANCHORS_MAX = 12;
/** Only this many of the latest changes are compared with what a property read. */
const WRITES_MAX = 200;

export interface Ending extends Omit<Story, 'steps'>, Targets {
  /** ID of the last event that counts, or Infinity for the end of the run. */
  readonly last: number;
  /** The number of events in the run, or Infinity if it was not replayed. */
  readonly eventCount: number;
}

export function* findEnding(scenario: Scenario, failure: Failure): Task<Ending> {
  const { check, reason, thrown, isBuiltIn = false } = failure;
  const isProperty = PROPERTIES.includes(check);
  const cited = failure.evidence.slice(0, isProperty ? 1 : undefined);
  const isAtEnd = isConvergenceCheck(check) || cited.length === 0;
  let last = failure.last ?? (isAtEnd ? Infinity : Math.max(...cited));
  if (check === 'eventually' && cited.length > 0) last = yield* findViolationEnd(cited[0]!);

  const watcher = isLiveness(check) ? new StuckWatcher(scenario, last) : undefined;
  const reader = new PropertyReader(cited[0], last);
  /** The last event that changed each part of a state, as in `n1 log[2].term`. */
  const lastWrites = new Map<string, number>();
  const changeWatcher = new ChangeWatcher(scenario, last, ({ node, changes, event, time }) => {
    watcher?.onChange(node, { event, time });
    for (const part of changes.map(({ path }) => `${node} ${path}`))
      lastWrites.set(part, Math.max(event, lastWrites.get(part) ?? 0));
  });
  const watching = changeWatcher.pass(() => true);
  const sinks = [...watching.sinks, reader, ...(watcher ? [watcher] : [])];
  const needsStates = isProperty || watcher !== undefined || isAtEnd;
  const run = needsStates ? yield* replay({ ...watching, sinks }) : undefined;
  yield* changeWatcher.resolveLatest();

  const { source = sourceOfError(thrown), reads, leaves } = reader.finish();
  const stuck = watcher?.finish(run!, changeWatcher.states, suspectsOf(reason, reads));
  const { active = [], idle = [] } = stuck ? anchorsOf(stuck) : {};
  const writes = [...lastWrites].sort(([, a], [, b]) => b - a);
  const seen = writesSeen(writes, leaves);
  // An eventual property is cited when it first was false, which says nothing about why it stayed so.
  const causes = [
    ...(check === 'eventually' || reader.event?.kind === 'propertyChanged' ? [] : cited),
    ...lastOfFields(seen.length > 0 ? seen : writes),
  ];
  const anchors = [...causes.slice(0, ANCHORS_MAX), ...active];
  // A node may be stuck because of any field, such as a flag that it never cleared.
  const near = stuck
    ? lastOfFields(writes.filter(([path]) => path.startsWith(`${stuck.nodes[0]?.node} `)))
    : seen.map(([, id]) => id);
  const headline = headlineOf(reader.event) ?? reason;
  const eventCount = run?.counts.events ?? Infinity;
  const isShallow = stuck !== undefined || failure.isExact === true || isBuiltIn;
  // The states say what led to a failure. Without them, related events are the best guess.
  const subjects = seen.length > 0 || stuck || failure.isExact ? [] : cited;
  return {
    headline,
    source,
    reads,
    stuck,
    last,
    eventCount,
    anchors,
    near: near.slice(0, ANCHORS_MAX),
    idle,
    subjects,
    isShallow,
    isBuiltIn,
  };
}

/** The path of a part of a state, and the ID of the event that last changed it. */
type Write = readonly [path: string, id: number];

/** Returns the writes that determined the values of some leaves. */
function writesSeen(writes: readonly Write[], leaves: readonly string[]): Write[] {
  const isWithin = (path: string, whole: string) =>
    path.startsWith(whole) && /^($|[.[])/.test(path.slice(whole.length));
  return writes
    .slice(0, WRITES_MAX)
    .filter(([path]) => leaves.some((leaf) => isWithin(path, leaf) || isWithin(leaf, path)));
}

/** Takes writes with the latest first, and returns the last to each top-level field. */
function lastOfFields(writes: readonly Write[]): number[] {
  const byField = new Map(writes.toReversed().map(([path, id]) => [path.split(/[.[]/)[0], id]));
  return [...byField.values()].sort((a, b) => b - a);
}

/** Returns the nodes that the failure points to, most likely first. */
function suspectsOf(reason: string, reads: readonly Read[]): string[] {
  // A property that reads the nodes in turn stops at the one that breaks it.
  const read = reads.flatMap(({ values }) => Object.keys(values)).reverse();
  return [...(reason.match(/\bn\d+\b/g) ?? []), ...read];
}

function headlineOf(event: PropertyReader['event']): string | undefined {
  if (event?.kind !== 'invariantViolated') return undefined;
  const { name, detail } = event.data;
  return `${name} failed${detail && `: ${JSON.stringify(abbreviatePadding(detail))}`}`;
}
