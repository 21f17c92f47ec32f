/** Adds a checkbox to each fault step in the editor. Unchecking it comments the step out. */

import { type EditorState, StateField } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView, WidgetType } from '@codemirror/view';
import { element } from '../ui/dom';
import { type FaultLines, findFaultLines, toggleEdits } from './fault-lines';

export const faultCheckboxes = StateField.define<DecorationSet>({
  create: boxesOf,
  update: (boxes, { docChanged, state }) => (docChanged ? boxesOf(state) : boxes),
  provide: (field) => EditorView.decorations.from(field),
});

function boxesOf(state: EditorState): DecorationSet {
  const boxes = stepsOf(state).map(({ first, isDisabled }) => {
    const { from, text } = state.doc.line(first + 1);
    const widget = new FaultCheckbox(text.replace(/^[ #-]*(faults: )?/, ''), isDisabled);
    return Decoration.widget({ widget, side: -1 }).range(from);
  });
  return Decoration.set(boxes);
}

function stepsOf(state: EditorState): readonly FaultLines[] {
  return findFaultLines(state.doc.toString().split('\n'));
}

class FaultCheckbox extends WidgetType {
  constructor(
    private readonly step: string,
    private readonly isTakenOut: boolean,
  ) {
    super();
  }

  override eq({ step, isTakenOut }: FaultCheckbox): boolean {
    return step === this.step && isTakenOut === this.isTakenOut;
  }

  toDOM(view: EditorView): HTMLElement {
    const box = element('input', 'fault-box');
    box.type = 'checkbox';
    box.addEventListener('change', () => {
      toggleStep(view, view.posAtDOM(box));
    });
    this.updateDOM(box);
    return box;
  }

  /** Updates the checkbox in place, so that it keeps keyboard focus. */
  override updateDOM(box: HTMLElement): boolean {
    (box as HTMLInputElement).checked = !this.isTakenOut;
    box.setAttribute('aria-label', `Enable fault ${this.step}`);
    box.title = this.isTakenOut ? 'Enable this fault' : 'Disable this fault';
    return true;
  }
}

function toggleStep(view: EditorView, at: number): void {
  const { doc } = view.state;
  const step = stepsOf(view.state).find(({ first }) => doc.line(first + 1).from === at)!;
  const changes = toggleEdits(step).map(({ line, from, to, insert }) => {
    const start = doc.line(line + 1).from;
    return { from: start + from, to: start + to, insert };
  });
  view.dispatch({ changes });
}
