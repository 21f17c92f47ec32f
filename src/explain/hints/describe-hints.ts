/** Describes hinted handoff in text and in the space-time diagram. */

import type { Section, ExplainContext } from '../model/types';
import type { TrackedHint } from './hint-tracker';
import { parseAddress } from '../../host/base/address';
import { describeNewDisk } from '../evidence/record-loss';
import { eventTimeOf } from '../format/times';
import type { DiagramMark } from '../diagram/model';

/**
 * Builds the section that lists which nodes stored hints for a write and what happened to them.
 * @param read the stale read being explained, if any, so that the section can point out hints that
 * were still pending at that time
 */
export function hintsSection(
  hints: readonly TrackedHint[],
  context: ExplainContext,
  read?: { readonly id: number },
): Section {
  const lines = hints.map((hint) => {
    const { node, home } = hint;
    const isLate = read !== undefined && (hint.end?.id ?? 0) > read.id;
    const late = isLate ? ', after the read' : '';
    const stored = `${node} stored a hint for ${home} at ${eventTimeOf(hint, context)}`;
    return `${stored} and ${describeHintEnd(hint, context)}${late}.`;
  });
  return { title: 'Hinted handoff', lines };
}

/** Describes what finally happened to a hint, for example `delivered it at 8.3 s (event 281)`. */
export function describeHintEnd({ node, end }: TrackedHint, context: ExplainContext): string {
  if (end === undefined) return 'had not delivered it by the end of the run';
  if (end.how === 'lost') return describeNewDisk(parseAddress(node)!, end, context);
  return `${ENDS[end.how]} at ${eventTimeOf(end, context)}`;
}

const ENDS = {
  delivered: 'delivered it',
  expired: 'discarded it undelivered',
  replaced: 'replaced it with a newer hint',
};

/** Returns diagram entries for the hint events that occurred before the end of the replay. */
export function marksOfHints(
  hints: readonly TrackedHint[],
  context: ExplainContext,
): DiagramMark[] {
  const marks = hints.flatMap(({ id, time, node, home, end }) => {
    const kept = { id, time, node, sign: 'hint', peer: home, weight: 3 } as const;
    // Do not draw the loss of a hint, because the diagram already shows the restart that caused it.
    if (end === undefined || end.how === 'lost') return [kept];
    return [kept, { ...kept, id: end.id, time: end.time, text: end.how }];
  });
  return marks.filter(({ id }) => id <= context.trace.last);
}
