/**
 * Expands the abbreviations used in the plain-text message diagram into labels for the SVG diagram.
 * For example, `-3` becomes `removed n3`.
 */

import type { DiagramMark } from '../../analysis/explain/diagram/model';

/** Maps each symbol that precedes a node number to its label. In `-3`, the `-` means "removed". */
const NODE_SIGN_LABELS: Readonly<Record<string, string>> = {
  '<': 'from',
  '>': 'to',
  x: 'lost message to',
  '/': 'blocked message to',
  '!': 'dropped message to',
  '-': 'removed',
  '?': 'suspects',
  '+': 'added',
  '~': 'hint for',
};
const FAULTS: Readonly<Record<string, string>> = {
  CUT: 'partitioned',
  CRASH: 'crashes',
  PAUSE: 'pauses',
  CHANGED: 'fault step',
};
const OTHERS: Readonly<Record<string, string>> = {
  RESUME: 'resumes',
  START: 'starts',
  LEFT: 'leaves',
};
const TIMER = '*';

export interface MarkLabel {
  readonly text: string;
  readonly look: 'fault' | 'told' | 'plain';
}

/**
 * Builds one label from all annotations of a host at one tick, listing the most important first.
 * The label's text may be empty.
 */
export function labelMarks(marks: readonly DiagramMark[]): MarkLabel {
  const texts = [...marks].sort((a, b) => b.weight - a.weight).map(({ text }) => text);
  // Omit the timer symbol. Also omit an outcome if the label already says that the client received
  // it.
  const significant = texts.filter((text) => text !== TIMER && !texts.includes(`=${text}`));
  const shown =
    significant.length === 0 && texts.includes(TIMER) ? ['timer'] : significant.map(expandMark);
  const isClientResult = significant.some((text) => text.startsWith('='));
  return {
    text: [...new Set(shown)].join(', '),
    look: significant.some((text) => text in FAULTS) ? 'fault' : isClientResult ? 'told' : 'plain',
  };
}

/** Expands an abbreviated diagram annotation into words: `-3` becomes `removed n3`. */
function expandMark(text: string): string {
  if (text.startsWith('=')) return `client received ${text.slice(1)}`;
  const [, sign = '', node = '', rest = ''] = /^(\D)(c?\d+)(.*)$/.exec(text) ?? [];
  const words = NODE_SIGN_LABELS[sign];
  if (words === undefined) return FAULTS[text] ?? OTHERS[text] ?? text;
  return `${words} ${node.startsWith('c') ? '' : 'n'}${node}${rest}`;
}
