/** The web worker that parses scenarios, so that a large text does not block typing. */

import { completionAt, descriptionAt } from '../../scenario/formats/yaml/completion';
import { convertToYaml, readDraft } from './parse-draft';
import { writeAction } from './write-action';

const handlers = { readDraft, convertToYaml, writeAction, completionAt, meaningAt: descriptionAt };

export type ParserApi = typeof handlers;

/** A request for the parser worker to call the function `name` with the given arguments. */
export interface ParserRequest<Name extends keyof ParserApi = keyof ParserApi> {
  readonly id: number;
  readonly name: Name;
  readonly args: Parameters<ParserApi[Name]>;
}

export type ParserResponse = { readonly id: number } & (
  { readonly answer: unknown } | { readonly problem: string }
);

const page = globalThis as unknown as {
  onmessage: (event: { readonly data: ParserRequest }) => void;
  postMessage: (answer: ParserResponse) => void;
};

page.onmessage = ({ data: { id, name, args } }) => {
  try {
    const handler = handlers[name] as (...args: readonly unknown[]) => unknown;
    page.postMessage({ id, answer: handler(...args) });
  } catch (error) {
    page.postMessage({ id, problem: error instanceof Error ? error.message : String(error) });
  }
};
