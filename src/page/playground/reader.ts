/** The web worker that parses scenarios, so that a large text does not block typing. */

import { completionAt, meaningAt } from '../../scenario/yaml/completion';
import { readDraft } from './read-text';

const answers = { readDraft, completionAt, meaningAt };

export type Answers = typeof answers;

/** A call to the function `name` with the given arguments. */
export interface Question<Name extends keyof Answers = keyof Answers> {
  readonly id: number;
  readonly name: Name;
  readonly given: Parameters<Answers[Name]>;
}

export type Answer = { readonly id: number } & (
  { readonly answer: unknown } | { readonly problem: string }
);

const page = globalThis as unknown as {
  onmessage: (event: { readonly data: Question }) => void;
  postMessage: (answer: Answer) => void;
};

page.onmessage = ({ data: { id, name, given } }) => {
  try {
    const answerTo = answers[name] as (...given: readonly unknown[]) => unknown;
    page.postMessage({ id, answer: answerTo(...given) });
  } catch (error) {
    page.postMessage({ id, problem: error instanceof Error ? error.message : String(error) });
  }
};
