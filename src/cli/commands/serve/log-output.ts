import { writeFile } from 'node:fs';
import { Socket } from 'node:net';
import { promisify } from 'node:util';

const BACKLOG_CHARACTERS_MAX = 1 << 20;

export type LogOutput = (text: string, onLost: () => void) => void;

/** Writes to stdout in order, without ever waiting. Drops text if that fails or is too far behind. */
export function backgroundOutput(stdout = process.stdout): LogOutput {
  // Node.js writes to files and terminals synchronously, so a stalled disk or Ctrl-S would block.
  const isBlocking = 'fd' in stdout && (stdout.isTTY || !(stdout instanceof Socket));
  let last = Promise.resolve();
  let backlog = 0;
  return (text, onLost) => {
    if (backlog + stdout.writableLength > BACKLOG_CHARACTERS_MAX) onLost();
    else if (!isBlocking) stdout.write(text);
    else {
      backlog += text.length;
      last = last
        .then(() => promisify(writeFile)(stdout.fd, text))
        .catch(onLost)
        .finally(() => (backlog -= text.length));
    }
  };
}
