/** `kv`: a command-line client for a real cluster, interactive or reading from a pipe. */

import { createInterface } from 'node:readline';
import type { Argv } from 'yargs';
import { command, requireNoWords } from './command';
import { KvSession } from './kv-session';
import { accessOf, reached, withAccess, withHost } from './node-reached';
import { pipedLines } from './piped-lines';
import { isRead, print, printLine, warn } from './terminal';
import { wholeFlag } from './whole-flag';

const PROMPT = 'kvstore> ';

export const kv = command({
  name: 'kv',
  words: '',
  describe: 'Put, get and delete keys in a real cluster',
  flags: kvFlags,
  run: async ({ host, port, passwordFile, tlsCa, _: rest }) => {
    requireNoWords(rest, 'kv');
    const server = { host, port: wholeFlag('--port', port, 1, 65_535) };
    const access = accessOf({ passwordFile, tlsCa });
    const session = await reached(KvSession.begin(server, access));
    const { stdin } = process;
    try {
      if (!stdin.isTTY) return await answerAll(session, pipedLines(stdin));
      printLine(`Connected to ${host}:${port}. Type "help" to list the commands.`);
      await converse(session);
      return 0;
    } finally {
      session.end();
    }
  },
});

/** Returns the highest exit code of any command. */
async function answerAll(session: KvSession, lines: AsyncIterable<string>): Promise<number> {
  let worst = 0;
  for await (const line of lines) {
    const said = await session.answer(line);
    if (said === undefined || !isRead()) break;
    const { text, exitCode } = said;
    if (exitCode !== 0) warn(text);
    else if (text !== '') print(`${text}\n`);
    worst = Math.max(worst, exitCode);
  }
  return worst;
}

async function converse(session: KvSession): Promise<void> {
  const { stdin: input, stdout: output } = process;
  const terminal = createInterface({ input, output, prompt: PROMPT });
  const lines = async function* () {
    terminal.prompt();
    for await (const line of terminal) {
      yield line;
      terminal.prompt();
    }
    // Ctrl-D leaves the cursor on the prompt line.
    print('\n');
  };
  await answerAll(session, lines());
  terminal.close();
}

function kvFlags(flags: Argv) {
  return withAccess(withHost(flags))
    .option('port', {
      type: 'string',
      default: '7001',
      requiresArg: true,
      describe: 'Port of the node to connect to',
    } as const)
    .example('$0 kv', 'Open an interactive session on port 7001')
    .example("echo 'get a' | $0 kv", 'Run commands from a pipe');
}
