/** Shows errors and warnings in the editor: a wavy underline, with the message below the line. */

import { StateEffect, StateField, type Text } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView, WidgetType } from '@codemirror/view';
import { element } from '../elements';
import type { Remark } from './draft';

export const remarksFound = StateEffect.define<readonly Remark[]>();

export const remarks = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(shown, { changes, effects, newDoc }) {
    const found = effects.find((effect) => effect.is(remarksFound));
    return found === undefined ? shown.map(changes) : decorationsOf(found.value, newDoc);
  },
  provide: (field) => EditorView.decorations.from(field),
});

function decorationsOf(found: readonly Remark[], text: Text): DecorationSet {
  const decorations = found.flatMap((remark) => {
    const line = text.line(Math.min(remark.line, text.lines));
    const below = Decoration.widget({ widget: new Words(remark), side: 1 }).range(line.to);
    const [word] = /^[\w.-]*/.exec(line.text.slice(remark.column - 1))!;
    if (word === '') return [below];
    const from = line.from + remark.column - 1;
    return [Decoration.mark({ class: 'faulty' }).range(from, from + word.length), below];
  });
  return Decoration.set(decorations, true);
}

class Words extends WidgetType {
  constructor(private readonly remark: Remark) {
    super();
  }

  override eq({ remark }: Words): boolean {
    return remark.text === this.remark.text && remark.isProblem === this.remark.isProblem;
  }

  toDOM(): HTMLElement {
    const { text, isProblem } = this.remark;
    return element('span', isProblem ? 'remark short' : 'remark unknown', text);
  }
}
