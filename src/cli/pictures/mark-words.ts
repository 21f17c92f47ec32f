/** Expands the short marks of the text diagram, such as `-3`, into labels for the SVG diagram. */

import type { Mark } from '../../analysis/explain/explained';

/** Labels for the signs that are followed by a node number. */
const OF_NODES: Readonly<Record<string, string>> = {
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

export interface MarkWords {
  readonly text: string;
  readonly look: 'fault' | 'told' | 'plain';
}

/**
 * Combines a host's marks at one tick into a label, most important first. The text may be empty.
 */
export function markWords(marks: readonly Mark[]): MarkWords {
  const texts = [...marks].sort((a, b) => b.weight - a.weight).map(({ text }) => text);
  // Drop redundant marks: the timer, and an outcome that also appears as the client's result.
  const telling = texts.filter((text) => text !== TIMER && !texts.includes(`=${text}`));
  const shown = telling.length === 0 && texts.includes(TIMER) ? ['timer'] : telling.map(inWords);
  const isTold = telling.some((text) => text.startsWith('='));
  return {
    text: [...new Set(shown)].join(', '),
    look: telling.some((text) => text in FAULTS) ? 'fault' : isTold ? 'told' : 'plain',
  };
}

/** Expands one mark: `-3` becomes `removed n3`. */
function inWords(text: string): string {
  if (text.startsWith('=')) return `client received ${text.slice(1)}`;
  const [, sign = '', node = '', rest = ''] = /^(\D)(c?\d+)(.*)$/.exec(text) ?? [];
  const words = OF_NODES[sign];
  if (words === undefined) return FAULTS[text] ?? OTHERS[text] ?? text;
  return `${words} ${node.startsWith('c') ? '' : 'n'}${node}${rest}`;
}
