/** Adds a checkbox to each fault step in the editor. Unchecking it comments the step out. */

import { type EditorState, StateField } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView, WidgetType } from '@codemirror/view';
import { element } from '../elements';
import { type FaultLines, faultsIn, toggled } from './fault-lines';

export const faultBoxes = StateField.define<DecorationSet>({
  create: boxesOf,
  update: (boxes, { docChanged, state }) => (docChanged ? boxesOf(state) : boxes),
  provide: (field) => EditorView.decorations.from(field),
});

function boxesOf(state: EditorState): DecorationSet {
  const boxes = stepsOf(state).map(({ first, isTakenOut }) => {
    const { from, text } = state.doc.line(first + 1);
    const widget = new Box(text.replace(/^[ #-]*(faults: )?/, ''), isTakenOut);
    return Decoration.widget({ widget, side: -1 }).range(from);
  });
  return Decoration.set(boxes);
}

function stepsOf(state: EditorState): readonly FaultLines[] {
  return faultsIn(state.doc.toString().split('\n'));
}

class Box extends WidgetType {
  constructor(
    private readonly step: string,
    private readonly isTakenOut: boolean,
  ) {
    super();
  }

  override eq({ step, isTakenOut }: Box): boolean {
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
  const changes = toggled(step).map(({ line, from, to, insert }) => {
    const start = doc.line(line + 1).from;
    return { from: start + from, to: start + to, insert };
  });
  view.dispatch({ changes });
}
