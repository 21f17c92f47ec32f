/** `kv`: a command-line client for a real cluster, interactive or reading from a pipe. */

import { createInterface } from 'node:readline';
import type { Argv } from 'yargs';
import { InputError } from '../../../common/input-error';
import { command, requireNoPositionals } from '../../flags/command';
import { KvSession } from './kv-session';
import {
  readClientCredentials,
  withConnectionHint,
  withCredentialFlags,
  withHostFlag,
} from '../../flags/connection-flags';
import { readLines } from './read-lines';
import { isStdoutOpen, print, printLine, warn } from '../../terminal/terminal';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { textFlag } from '../../flags/flag-types';

const PROMPT = 'kvstore> ';

export const kv = command({
  name: 'kv',
  words: '',
  describe: 'Put, get and delete keys in a running cluster',
  flags: kvFlags,
  run: async ({ host, port, passwordFile, tlsCa, _: rest }) => {
    requireNoPositionals(rest, 'kv');
    const server = { host, port: parseIntegerFlag('--port', port, 1, 65_535) };
    const access = readClientCredentials({ passwordFile, tlsCa });
    const session = await withConnectionHint(KvSession.connect(server, access));
    const { stdin } = process;
    try {
      if (!stdin.isTTY) return await executeLines(session, readLines(stdin));
      printLine(`Connected to ${host}:${port}. Type "help" to list the commands.`);
      await runRepl(session);
      return 0;
    } finally {
      session.close();
    }
  },
});

/** Executes each input line as a command, and returns the highest of their exit codes. */
async function executeLines(session: KvSession, lines: AsyncIterable<string>): Promise<number> {
  let worst = 0;
  let done = 0;
  for await (const line of lines) {
    // The input may be endless, so it cannot be finished without a reader.
    if (!isStdoutOpen())
      throw new InputError('stdout', `was closed, so only the first ${done} lines were executed`);
    done++;
    const result = await session.execute(line);
    if (result === undefined) break;
    const { text, exitCode } = result;
    if (exitCode !== 0) warn(text);
    else if (text !== '') print(`${text}\n`);
    worst = Math.max(worst, exitCode);
  }
  return worst;
}

async function runRepl(session: KvSession): Promise<void> {
  const { stdin: input, stdout: output } = process;
  const terminal = createInterface({ input, output, prompt: PROMPT });
  const lines = async function* () {
    terminal.prompt();
    for await (const line of terminal) {
      yield line;
      terminal.prompt();
    }
    // Print a newline, because Ctrl-D leaves the cursor on the prompt line.
    print('\n');
  };
  await executeLines(session, lines());
  terminal.close();
}

function kvFlags(flags: Argv) {
  return withCredentialFlags(withHostFlag(flags))
    .options({ port: textFlag('Port of the node to connect to', { default: '7001' }) })
    .example('$0 kv', 'Open an interactive session on port 7001')
    .example("echo 'get a' | $0 kv", 'Run commands from a pipe');
}
