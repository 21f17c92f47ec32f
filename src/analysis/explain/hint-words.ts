/** Writes that were kept for replicas that did not take them, in words and in a diagram. */

import type { Mark, Part, Context } from './explained';
import type { HintEnd, KeptHint } from './kept-hints';
import { eventTimeOf } from './times';

/**
 * Who kept a write and what became of that.
 * @param read the end of a read after which it came too late, if it is about one
 */
export function hintsPart(
  hints: readonly KeptHint[],
  context: Context,
  read?: { readonly id: number },
): Part {
  const lines = hints.map((hint) => {
    const { node, home } = hint;
    const isLate = read !== undefined && (hint.end?.id ?? 0) > read.id;
    const late = isLate ? ', after the read' : '';
    const stored = `${node} stored a hint for ${home} at ${eventTimeOf(hint, context)}`;
    return `${stored} and ${endInWords(hint, context)}${late}.`;
  });
  return { title: 'Hinted handoff:', lines };
}

/** `delivered it at tick 83 (event 281)`, after the name of its keeper. */
export function endInWords({ end }: KeptHint, context: Context): string {
  if (end === undefined) return 'had not delivered it by the end of the run';
  return `${ENDS[end.how]} at ${eventTimeOf(end, context)}`;
}

const ENDS: Readonly<Record<HintEnd['how'], string>> = {
  delivered: 'delivered it',
  expired: 'discarded it undelivered',
  replaced: 'replaced it with a newer hint',
  lost: 'lost it by restarting with an empty disk',
};

/** What happened to hints up to the event at which the pass ends. */
export function marksOfHints(hints: readonly KeptHint[], context: Context): Mark[] {
  const marks = hints.flatMap(({ id, time, node, home, end }) => {
    const text = hintSign(home);
    const kept = { id, time, node, text, weight: 3 as const };
    // Where one was lost, that its keeper started again is shown.
    if (end === undefined || end.how === 'lost') return [kept];
    return [kept, { ...kept, id: end.id, time: end.time, text: `${text} ${END_SIGNS[end.how]}` }];
  });
  return marks.filter(({ id }) => id <= context.trace.last);
}

/** `~3`: a hint for n3. */
export function hintSign(home: string): string {
  return `~${home.slice(1)}`;
}

const END_SIGNS = { delivered: 'delivered', expired: 'expired', replaced: 'replaced' };
