/** Finds where a story ends: the failing event, the states there, and the events that produced them. */

import { sourceOfError } from '../../common/failure-site';
import { isConvergenceCheck } from '../../scenario/model/check-traits';
import type { Scenario } from '../../scenario/model/scenario';
import type { Passes } from '../explain/passes';
import { watchChanges } from '../explain/slice/state-changes';
import { findViolationEnd } from '../explain/violation-end';
import { PropertyReader } from './property-reader';
import { anchorsOf, isLiveness, StuckWatcher } from './stuck';
import type { Failure, Read, Story } from './types';

export const PROPERTIES = ['invariants', 'eventually'];
const ANCHORS_MAX = 12;

export interface Ending extends Omit<Story, 'steps'> {
  /** ID of the last event that counts, or Infinity for the end of the run. */
  readonly last: number;
  /** The number of events in the run, or Infinity if it was not replayed. */
  readonly eventCount: number;
  /** The events whose steps and causes the story shows. */
  readonly anchors: readonly number[];
  /** For a liveness failure, the events whose steps it shows without their causes. */
  readonly idle: readonly number[] | undefined;
}

export function* findEnding(scenario: Scenario, failure: Failure): Passes<Ending> {
  const { check, reason, thrown } = failure;
  const isProperty = PROPERTIES.includes(check);
  const cited = failure.evidence.slice(0, isProperty ? 1 : undefined);
  const isAtEnd = isConvergenceCheck(check) || cited.length === 0;
  let last = isAtEnd ? Infinity : Math.max(...cited);
  if (check === 'eventually' && cited.length > 0) last = yield* findViolationEnd(cited[0]!);

  const watcher = isLiveness(check) ? new StuckWatcher(scenario, last) : undefined;
  const reader = new PropertyReader(cited[0], last);
  const lastWrites = new Map<string, number>();
  const watching = watchChanges(
    scenario,
    last,
    () => true,
    (id, { node, changes }) => {
      watcher?.onChange(id, node);
      for (const { path } of changes) lastWrites.set(fieldKey(node, path), id);
    },
  );
  const sinks = [...watching.sinks, reader, ...(watcher ? [watcher] : [])];
  const needsStates = isProperty || watcher !== undefined || isAtEnd;
  const run = needsStates ? yield { ...watching, sinks } : undefined;

  const { source = sourceOfError(thrown), reads } = reader.finish();
  const stuck = watcher?.finish(run!, watching.states, suspectsOf(reason, reads));
  const { active = [], idle } = stuck ? anchorsOf(stuck) : {};
  // An eventual property is cited when it first was false, which says nothing about why it stayed so.
  const causes = [...(check === 'eventually' ? [] : cited), ...writesOf(reads, lastWrites)];
  const anchors = [...causes.slice(0, ANCHORS_MAX), ...active];
  const headline = headlineOf(reader.event) ?? reason;
  const eventCount = run?.counts.events ?? Infinity;
  return { headline, source, reads, stuck, last, eventCount, anchors, idle };
}

/** Identifies a top-level field of a node's state. */
function fieldKey(node: string, path: string): string {
  return `${node} ${/^[^.[]*/.exec(path)![0]}`;
}

/** Returns the last write of each field that was read, or else of every field, latest first. */
function writesOf(reads: readonly Read[], lastWrites: ReadonlyMap<string, number>): number[] {
  const read = reads.flatMap(({ path, values }) =>
    Object.keys(values).flatMap((node) => lastWrites.get(`${node} ${path}`) ?? []),
  );
  return (read.length > 0 ? read : [...lastWrites.values()]).sort((a, b) => b - a);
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
  return `${name} failed${detail && `: ${JSON.stringify(detail)}`}`;
}
