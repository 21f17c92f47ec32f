/** The scenario editor, with completion, hover documentation and inline diagnostics. */

import {
  autocompletion,
  closeBrackets,
  closeBracketsKeymap,
  type CompletionContext,
  completionKeymap,
  type CompletionResult,
} from '@codemirror/autocomplete';
import {
  defaultKeymap,
  history,
  historyKeymap,
  isolateHistory,
  undo,
  undoDepth,
} from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { HighlightStyle, indentOnInput, syntaxHighlighting } from '@codemirror/language';
import { EditorState, type SelectionRange } from '@codemirror/state';
import {
  EditorView,
  highlightSpecialChars,
  hoverTooltip,
  keymap,
  lineNumbers,
  type Tooltip,
} from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { element } from '../ui/dom';
import type { Suggestion } from '../../scenario/formats/yaml/completion';
import { addedSteps, markAdded } from './added-steps';
import { callParser } from './parser-client';
import { confCompletions } from './conf-completions';
import type { EditorDiagnostic } from './draft';
import { faultCheckboxes } from './fault-checkboxes';
import { lineWrapping } from './line-wrapping';
import { diagnosticsField, setDiagnostics } from './diagnostics';

/** The page's Content Security Policy allows styles that carry this nonce. */
const STYLES = EditorView.cspNonce.of('editor');

const highlightStyle = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.propertyName)], color: 'var(--accent)' },
  { tag: tags.string, color: 'var(--good)' },
  { tag: tags.comment, color: 'var(--muted)' },
]);

export class Editor {
  private readonly view: EditorView;

  constructor(
    container: HTMLElement,
    private readonly onEdit: () => void,
  ) {
    this.view = new EditorView({ parent: container, extensions: STYLES });
  }

  get text(): string {
    return this.view.state.doc.toString();
  }

  /**
   * Replaces the editor's content.
   * @param isYaml true for a YAML scenario, false for a `.conf` file
   */
  open(text: string, isYaml: boolean): void {
    this.view.setState(EditorState.create({ doc: text, extensions: this.extensions(isYaml) }));
  }

  /** Replaces the text in one change that can be undone, and points out the steps that it adds. */
  addSteps(text: string, steps: readonly string[]): void {
    const added = steps.map((step) => {
      const from = text.lastIndexOf(step);
      return { from, to: from + step.length };
    });
    this.view.dispatch({
      changes: changeBetween(this.text, text),
      annotations: isolateHistory.of('full'),
      effects: [markAdded.of(added), EditorView.scrollIntoView(added.at(-1)!.to)],
    });
  }

  /** Replaces the text in one change that can be undone. */
  replace(text: string): void {
    const changes = changeBetween(this.text, text);
    this.view.dispatch({ changes, annotations: isolateHistory.of('full') });
  }

  get canUndo(): boolean {
    return undoDepth(this.view.state) > 0;
  }

  /** Returns false if there is nothing to undo. */
  undo(): boolean {
    return undo(this.view);
  }

  show(found: readonly EditorDiagnostic[]): void {
    this.view.dispatch({ effects: setDiagnostics.of(found) });
  }

  private extensions(isYaml: boolean) {
    return [
      STYLES,
      EditorView.contentAttributes.of({ 'aria-label': 'Scenario text' }),
      lineWrapping,
      lineNumbers(),
      highlightSpecialChars(),
      history(),
      indentOnInput(),
      closeBrackets(),
      yaml(),
      syntaxHighlighting(highlightStyle),
      diagnosticsField,
      addedSteps,
      EditorView.scrollHandler.of(scrollWithoutPage),
      autocompletion({ override: [isYaml ? completions : confCompletions] }),
      isYaml ? [faultCheckboxes, hoverTooltip(hoverDocs)] : [],
      keymap.of([...closeBracketsKeymap, ...completionKeymap, ...defaultKeymap, ...historyKeymap]),
      EditorView.updateListener.of(({ docChanged }) => {
        if (docChanged) this.onEdit();
      }),
    ];
  }
}

/** Unless the user is typing, a change must not scroll the page away from the ring. */
function scrollWithoutPage(view: EditorView, { head }: SelectionRange): boolean {
  if (view.hasFocus) return false;
  view.scrollDOM.scrollTop = view.lineBlockAt(head).bottom - view.scrollDOM.clientHeight / 2;
  return true;
}

/** Returns the change from one text to another, without their common start and end. */
function changeBetween(before: string, after: string) {
  const most = Math.min(before.length, after.length);
  let from = 0;
  while (from < most && before[from] === after[from]) from++;
  let kept = 0;
  while (from + kept < most && before.at(-1 - kept) === after.at(-1 - kept)) kept++;
  return { from, to: before.length - kept, insert: after.slice(from, after.length - kept) };
}

async function completions(context: CompletionContext): Promise<CompletionResult | null> {
  // Open the completion list automatically only while a word is being typed. Otherwise, Enter after
  // a value such as `5s` would accept a completion instead of starting a new line.
  if (!context.explicit && context.matchBefore(/(?<!\w)[a-z]\w*/i) === null) return null;
  const { state, pos } = context;
  const { from, suggestions } = await callParser('completionAt', state.doc.toString(), pos);
  const isBeforeColon = /^\w*:/.test(state.sliceDoc(pos, state.doc.lineAt(pos).to));
  const options = suggestions.map(({ word, isKey, meaning: info }: Suggestion) => ({
    label: word,
    apply: isKey && !isBeforeColon ? `${word}: ` : word,
    info,
  }));
  return { from, options, validFor: /^\w*$/ };
}

async function hoverDocs(view: EditorView, at: number): Promise<Tooltip | null> {
  const text = await callParser('meaningAt', view.state.doc.toString(), at);
  if (text === undefined) return null;
  return { pos: at, create: () => ({ dom: element('div', 'meaning', text) }) };
}
