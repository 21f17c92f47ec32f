/** The scenario editor, with completion, hover documentation and inline diagnostics. */

import {
  autocompletion,
  closeBrackets,
  closeBracketsKeymap,
  type CompletionContext,
  completionKeymap,
  type CompletionResult,
} from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { HighlightStyle, indentOnInput, syntaxHighlighting } from '@codemirror/language';
import { EditorState } from '@codemirror/state';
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
      autocompletion({ override: [isYaml ? completions : confCompletions] }),
      isYaml ? [faultCheckboxes, hoverTooltip(hoverDocs)] : [],
      keymap.of([...closeBracketsKeymap, ...completionKeymap, ...defaultKeymap, ...historyKeymap]),
      EditorView.updateListener.of(({ docChanged }) => {
        if (docChanged) this.onEdit();
      }),
    ];
  }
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
