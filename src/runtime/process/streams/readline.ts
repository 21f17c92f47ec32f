/** The modules `readline` and `readline/promises`, for streams that are not terminals. */

import type { Readable, Writable } from 'node:stream';
import { EventEmitter } from 'events';
import { StringDecoder } from 'string_decoder';
import { nextTick } from '../jobs';
import { failure } from '../node-errors';
import { monotonicMs } from '../timers';
import { rejectOptions } from '../unsupported';
import type { AbortSignal } from '../utilities/abort';
import { on } from '../utilities/events';

interface Options {
  readonly input: Readable;
  readonly output?: Writable | undefined;
  readonly prompt?: string;
  readonly crlfDelay?: number;
  readonly signal?: AbortSignal;
}

const CRLF_DELAY_MIN_MS = 100;
const UNREAD_LINES_MAX = 1024;

class LineReader extends EventEmitter {
  readonly input: Readable;
  readonly output: Writable | undefined;
  readonly terminal = false;
  /** Only a terminal has a line that is being edited. */
  readonly line = '';
  paused = false;
  closed = false;
  #prompt: string;
  #lines: ReturnType<typeof on> | undefined;

  constructor(first: Options | Readable, second?: Writable) {
    super();
    const options = 'input' in first ? first : { input: first, output: second };
    const { input, output, prompt = '> ', crlfDelay = 0, signal } = options;
    rejectOptions('readline', options, ['terminal']);
    this.input = input;
    this.output = output;
    this.#prompt = prompt;
    const decoder = new StringDecoder();
    let partial = '';
    /** Until this time, a line feed belongs to the carriage return that ended the last chunk. */
    let pairedUntilMs = -1;
    const listeners = Object.entries({
      data: (chunk: Buffer) => {
        let text = decoder.write(chunk);
        if (pairedUntilMs >= 0 && monotonicMs() <= pairedUntilMs) text = text.replace(/^\n/, '');
        const delayMs = Math.max(crlfDelay, CRLF_DELAY_MIN_MS);
        pairedUntilMs = text.endsWith('\r') ? monotonicMs() + delayMs : -1;
        const lines = text.split(/\r\n|[\r\n\u2028\u2029]/);
        lines[0] = partial + lines[0]!;
        partial = lines.pop()!;
        for (const line of lines) this.emit('line', line);
      },
      end: () => {
        if (partial !== '') this.emit('line', partial);
        this.close();
      },
      error: (error: Error) => this.emit('error', error),
    });
    for (const [name, listener] of listeners) {
      input.on(name, listener);
      this.once('close', () => input.removeListener(name, listener));
    }
    if (signal?.aborted) nextTick(this.close.bind(this));
    signal?.addEventListener('abort', this.close.bind(this));
    input.resume();
  }

  pause(): this {
    return this.#setPaused(true, 'pause');
  }

  resume(): this {
    return this.#setPaused(false, 'resume');
  }

  #setPaused(paused: boolean, action: 'pause' | 'resume'): this {
    if (this.closed) throw failure('ERR_USE_AFTER_CLOSE', 'readline was closed');
    if (this.paused === paused) return this;
    this.input[action]();
    this.paused = paused;
    this.emit(action);
    return this;
  }

  close(): void {
    if (this.closed) return;
    this.pause().closed = true;
    this.emit('close');
  }

  [Symbol.dispose](): void {
    this.close();
  }

  setPrompt(prompt: string): void {
    this.#prompt = prompt;
  }

  prompt(): void {
    if (this.paused) this.resume();
    this.output?.write(this.#prompt);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator {
    this.#lines ??= on(this, 'line', { close: ['close'], highWaterMark: UNREAD_LINES_MAX });
    for await (const args of this.#lines) yield args![0];
  }
}

/** Each of the two modules has its own class. */
export function readline(): object {
  class Interface extends LineReader {}
  const createInterface = (...args: [Options]) => new Interface(...args);
  return { Interface, createInterface };
}
