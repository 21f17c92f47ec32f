/** Shows errors and warnings in the editor: a wavy underline, with the message below the line. */

import { StateEffect, StateField, type Text } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView, WidgetType } from '@codemirror/view';
import { element } from '../ui/dom';
import type { EditorDiagnostic } from './draft';

export const setDiagnostics = StateEffect.define<readonly EditorDiagnostic[]>();

export const diagnosticsField = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(shown, { changes, effects, newDoc }) {
    const found = effects.find((effect) => effect.is(setDiagnostics));
    return found === undefined ? shown.map(changes) : decorationsOf(found.value, newDoc);
  },
  provide: (field) => EditorView.decorations.from(field),
});

function decorationsOf(found: readonly EditorDiagnostic[], text: Text): DecorationSet {
  const decorations = found.flatMap((remark) => {
    const line = text.line(Math.min(remark.line, text.lines));
    const below = Decoration.widget({ widget: new DiagnosticWidget(remark), side: 1 }).range(
      line.to,
    );
    const [word] = /^[\w.-]*/.exec(line.text.slice(remark.column - 1))!;
    if (word === '') return [below];
    const from = line.from + remark.column - 1;
    return [Decoration.mark({ class: 'faulty' }).range(from, from + word.length), below];
  });
  return Decoration.set(decorations, true);
}

class DiagnosticWidget extends WidgetType {
  constructor(private readonly remark: EditorDiagnostic) {
    super();
  }

  override eq({ remark }: DiagnosticWidget): boolean {
    return remark.text === this.remark.text && remark.isError === this.remark.isError;
  }

  toDOM(): HTMLElement {
    const { text, isError } = this.remark;
    return element('span', isError ? 'remark fail' : 'remark unknown', text);
  }
}
