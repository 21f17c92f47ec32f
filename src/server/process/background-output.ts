/**
 * Keeps a server from ever waiting for stdout or stderr.
 *
 * If the helper process cannot start, the server writes the text itself.
 */

import { FIRST_SHARED_FD, HelperProcess } from './helper-process';

const BACKLOG_CHARACTERS_MAX = 1 << 20;

/** Any process that shares a pipe can switch it between blocking and nonblocking mode. */
const WRITER = `
const write = require('node:util').promisify(require('node:fs').write);
async function writeAll(fd, rest) {
  while (rest.length > 0) {
    try {
      rest = rest.subarray((await write(fd, rest)).bytesWritten);
    } catch (error) {
      if (error.code !== 'EAGAIN') return false;
      await require('node:timers/promises').setTimeout(20);
    }
  }
  return true;
}
let last = Promise.resolve();
const answer = ([fd, text]) => (last = last.then(() => writeAll(fd, Buffer.from(text))));`;

type Text = string | Uint8Array;

/**
 * Makes a helper process do the streams' writes, in order. Text that cannot be written or is too
 * far behind is dropped, and the callback of its write gets an error.
 */
export function writeInBackground(streams: readonly (NodeJS.WriteStream & { fd: number })[]): void {
  const writer = new HelperProcess<[fd: number, text: Text], boolean>(WRITER, {
    env: { ...process.env, NODE_OPTIONS: '' },
    descriptors: streams.map(({ fd }) => fd),
  });
  let backlog = 0;
  for (const [i, stream] of streams.entries()) {
    const writeDirectly = stream.write.bind(stream);
    stream.write = (text: Text, ...rest: unknown[]) => {
      const done = rest.find((each) => typeof each === 'function') as
        ((error?: Error | null) => void) | undefined;
      if (backlog > BACKLOG_CHARACTERS_MAX) done?.(new Error('too far behind'));
      else {
        backlog += text.length;
        writer.ask([FIRST_SHARED_FD + i, text], (isWritten) => {
          backlog -= text.length;
          if (!writer.hasAnswered) writeDirectly(text, done);
          else done?.(isWritten === true ? null : new Error('cannot be written'));
        });
      }
      return true;
    };
  }
}
