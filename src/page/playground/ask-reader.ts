/** A promise-based client for the scenario parser's web worker. */

import { byId } from '../elements';
import type { Answer, Answers, Question } from './reader';

interface Waiting {
  readonly resolve: (answer: unknown) => void;
  readonly reject: (problem: Error) => void;
}

const script = new Blob([byId('reader').textContent], { type: 'text/javascript' });
const reader = new Worker(URL.createObjectURL(script));
const waiting = new Map<number, Waiting>();
let asked = 0;

reader.addEventListener('message', ({ data }: MessageEvent<Answer>) => {
  const { resolve, reject } = waiting.get(data.id)!;
  waiting.delete(data.id);
  if ('answer' in data) resolve(data.answer);
  else reject(new Error(data.problem));
});

export function askReader<Name extends keyof Answers>(
  name: Name,
  ...given: Parameters<Answers[Name]>
): Promise<ReturnType<Answers[Name]>> {
  const id = ++asked;
  reader.postMessage({ id, name, given } satisfies Question<Name>);
  return new Promise<unknown>((resolve, reject) => {
    waiting.set(id, { resolve, reject });
  }) as Promise<ReturnType<Answers[Name]>>;
}
