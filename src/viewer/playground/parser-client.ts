/** A promise-based client for the scenario parser's web worker. */

import { embeddedScriptUrl } from '../worker/embedded-script';
import type { ParserResponse, ParserApi, ParserRequest } from './reader';

interface PendingCall {
  readonly resolve: (answer: unknown) => void;
  readonly reject: (problem: Error) => void;
}

const waiting = new Map<number, PendingCall>();
let lastId = 0;

const reader = embeddedScriptUrl('reader').then((url) => {
  const worker = new Worker(url);
  worker.addEventListener('message', onResponse);
  return worker;
});

function onResponse({ data }: MessageEvent<ParserResponse>): void {
  const { resolve, reject } = waiting.get(data.id)!;
  waiting.delete(data.id);
  if ('answer' in data) resolve(data.answer);
  else reject(new Error(data.problem));
}

export async function callParser<Name extends keyof ParserApi>(
  name: Name,
  ...args: Parameters<ParserApi[Name]>
): Promise<ReturnType<ParserApi[Name]>> {
  const id = ++lastId;
  (await reader).postMessage({ id, name, args } satisfies ParserRequest<Name>);
  return new Promise<unknown>((resolve, reject) => {
    waiting.set(id, { resolve, reject });
  }) as Promise<ReturnType<ParserApi[Name]>>;
}
