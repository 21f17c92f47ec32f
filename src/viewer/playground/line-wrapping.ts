/** Wraps long lines of YAML between their entries, and aligns each continuation with the first. */

import type { EditorState } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView } from '@codemirror/view';

/** The text before the first word of a comment, or the first entry of a collection. */
const PREFIX = /^ *(# +)?(- )?((\w+: )?[{[] ?)?/;
/** A `key: value` pair that is short enough for the narrowest editor. */
const ENTRY = /\b\w{1,20}: (\[[^\]]{0,16}\]|[^\s{[]{1,20})( }){0,3}/g;
const INDENT_MAX = 12;
const UNBROKEN = Decoration.mark({ class: 'unbroken' });

export const lineWrapping = [
  EditorView.lineWrapping,
  EditorView.outerDecorations.compute(['doc'], decorate),
];

function decorate({ doc }: EditorState): DecorationSet {
  const lines = Array.from({ length: doc.lines }, (_, i) => doc.line(i + 1));
  const ranges = lines.flatMap(({ from, text }) => {
    const indent = Math.min(INDENT_MAX, PREFIX.exec(text)![0].length);
    return [
      Decoration.line({ attributes: { style: `--indent: ${indent}ch` } }).range(from),
      ...Array.from(text.matchAll(ENTRY), ({ 0: entry, index }) =>
        UNBROKEN.range(from + index, from + index + entry.length),
      ),
    ];
  });
  return Decoration.set(ranges);
}
