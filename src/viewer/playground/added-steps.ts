/** Marks the steps of the latest action in the editor, until the next edit. */

import { StateEffect, StateField } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView } from '@codemirror/view';

const ADDED = Decoration.mark({ class: 'added', tagName: 'mark' });

export const markAdded = StateEffect.define<readonly { from: number; to: number }[]>();

export const addedSteps = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(marks, { effects, docChanged }) {
    const added = effects.find((effect) => effect.is(markAdded));
    if (added === undefined) return docChanged ? Decoration.none : marks;
    return Decoration.set(
      added.value.map(({ from, to }) => ADDED.range(from, to)),
      true,
    );
  },
  provide: (field) => EditorView.decorations.from(field),
});
