/** A promise-based client for the scenario parser's web worker. */

import { byId } from '../ui/dom';
import type { ParserResponse, ParserApi, ParserRequest } from './reader';

interface PendingCall {
  readonly resolve: (answer: unknown) => void;
  readonly reject: (problem: Error) => void;
}

const script = new Blob([byId('reader').textContent], { type: 'text/javascript' });
const reader = new Worker(URL.createObjectURL(script));
const waiting = new Map<number, PendingCall>();
let lastId = 0;

reader.addEventListener('message', ({ data }: MessageEvent<ParserResponse>) => {
  const { resolve, reject } = waiting.get(data.id)!;
  waiting.delete(data.id);
  if ('answer' in data) resolve(data.answer);
  else reject(new Error(data.problem));
});

export function callParser<Name extends keyof ParserApi>(
  name: Name,
  ...args: Parameters<ParserApi[Name]>
): Promise<ReturnType<ParserApi[Name]>> {
  const id = ++lastId;
  reader.postMessage({ id, name, args } satisfies ParserRequest<Name>);
  return new Promise<unknown>((resolve, reject) => {
    waiting.set(id, { resolve, reject });
  }) as Promise<ReturnType<ParserApi[Name]>>;
}
