/** Parses and executes the commands of `kv`. */

import { onOneLine, shown } from '../scenario/input-error';
import { utf8Characters } from '../server/resp/reply';
import { type Access, Disconnected, RespClient } from '../server/resp/resp-client';
import type { Contact } from '../node/cluster/identity';

export interface Said {
  readonly text: string;
  /** The exit code that `kv` would return for this command alone. */
  readonly exitCode: number;
}

const FAILED = 1;
const BAD_INPUT = 2;

/** Sends a request. Resolves with the reply, or undefined for a null reply. */
type Ask = (...words: readonly string[]) => Promise<string | undefined>;

interface Command {
  readonly usage: string;
  readonly describe: string;
  /** Matches the text after the command name, with one capture group per argument. */
  readonly words: RegExp;
  /** Resolves with the output, or undefined to end the session. */
  readonly run: (ask: Ask, ...words: readonly string[]) => Promise<string | undefined>;
}

const NOT_FOUND = '  NOT FOUND';
const ONE_KEY = /^([^ \t]+)[ \t]*$/;
const NOTHING = /^$/;

const COMMANDS: Readonly<Record<string, Command>> = {
  put: {
    usage: 'put KEY VALUE',
    describe: 'store a value; VALUE is the rest of the line',
    words: /^([^ \t]+)[ \t](.*)$/s,
    run: async (ask, key = '', value = '') => {
      await ask('SET', key, value);
      return '  OK';
    },
  },
  get: {
    usage: 'get KEY',
    describe: 'show the value of a key',
    words: ONE_KEY,
    run: async (ask, key = '') => {
      const value = await ask('GET', key);
      return value === undefined ? NOT_FOUND : `  VALUE: ${onOneLine(value)}`;
    },
  },
  delete: {
    usage: 'delete KEY',
    describe: 'delete a key',
    words: ONE_KEY,
    run: async (ask, key = '') => ((await ask('DEL', key)) === '0' ? NOT_FOUND : '  OK (deleted)'),
  },
  info: {
    usage: 'info',
    describe: 'show the nodes of the cluster',
    words: NOTHING,
    run: async (ask) => membersIn((await ask('INFO', 'cluster')) ?? ''),
  },
  help: {
    usage: 'help',
    describe: 'show these commands',
    words: NOTHING,
    run: () => Promise.resolve(HELP),
  },
  exit: {
    usage: 'exit',
    describe: 'quit (or press Ctrl-D)',
    words: NOTHING,
    run: () => Promise.resolve(undefined),
  },
};

const HELP = Object.values(COMMANDS)
  .map(({ usage, describe }) => `  ${usage.padEnd(15)}${describe}`)
  .join('\n');

/** Lists the members that are up, followed by the ring owners that are down. */
function membersIn(info: string): string {
  const namesOf = (field: string) =>
    new RegExp(`^${field}:(.*)\r$`, 'm').exec(info)?.[1]!.split(' ').filter(Boolean) ?? [];
  const members = namesOf('members');
  const missing = namesOf('owners').filter((owner) => !members.includes(owner));
  return [
    `  ── Cluster Members (${members.length + missing.length}) ──`,
    ...members.map((name) => `    [ALIVE] ${name}`),
    ...missing.map((name) => `    [DOWN]  ${name}`),
  ].join('\n');
}

/** The request failed, or its outcome is unknown. */
class Refused extends Error {}

export class KvSession {
  private constructor(
    private readonly server: Contact,
    private readonly access: Access,
    private client: RespClient,
  ) {}

  /** Rejects with ConnectionError if the node is unreachable. */
  static async begin(server: Contact, access: Access = {}): Promise<KvSession> {
    return new KvSession(server, access, await RespClient.connect(server, access));
  }

  /** Executes one input line. Resolves with undefined if the line ends the session. */
  async answer(line: string): Promise<Said | undefined> {
    const [, name = '', rest = ''] = /^[ \t]*([^ \t]*)[ \t]*(.*)$/s.exec(line)!;
    if (name === '') return { text: '', exitCode: 0 };
    const command = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
    if (command === undefined) {
      const known = Object.keys(COMMANDS).join(', ');
      return {
        text: `  ERROR: unknown command ${shown(name)}; use one of ${known}`,
        exitCode: BAD_INPUT,
      };
    }
    const words = command.words.exec(rest);
    if (words === null) return { text: `  ERROR: usage: ${command.usage}`, exitCode: BAD_INPUT };
    try {
      const ask: Ask = (...request) => this.ask(request);
      const text = await command.run(ask, ...words.slice(1));
      return text === undefined ? undefined : { text, exitCode: 0 };
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      return { text: `  ERROR: ${onOneLine(error.message)}`, exitCode: FAILED };
    }
  }

  end(): void {
    this.client.close();
  }

  private async ask(words: readonly string[]): Promise<string | undefined> {
    let isSent = false;
    try {
      if (!this.client.isConnected)
        this.client = await RespClient.connect(this.server, this.access);
      isSent = true;
      const { isError, bytes } = await this.client.ask(...words.map(utf8Characters));
      // Strip the error prefix, such as ERR, which is meant for programs.
      if (isError) throw new Refused(String(bytes).replace(/^[A-Z]+ /, ''));
      return bytes?.toString();
    } catch (error) {
      if (!(error instanceof Disconnected)) throw error;
      const isUnknown = isSent && ['SET', 'DEL'].includes(words[0]!);
      const outcome = isUnknown
        ? 'the command may or may not have taken effect'
        : 'the command had no effect';
      throw new Refused(`${error.message}; ${outcome}. The next command will reconnect.`);
    }
  }
}
