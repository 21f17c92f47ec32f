/** What a person types to a store, and what it says. */

import { onOneLine, shown } from '../scenario/input-error';
import { utf8Characters } from '../server/resp/reply';
import { type Access, Disconnected, RespClient } from '../server/resp/resp-client';
import type { Contact } from '../node/cluster/identity';

export interface Said {
  readonly text: string;
  /** What a program that did this alone would end with. */
  readonly exitCode: number;
}

const FAILED = 1;
const BAD_INPUT = 2;

/** Has the server carry out a request; returns its reply, undefined where there is no such value. */
type Ask = (...words: readonly string[]) => Promise<string | undefined>;

interface Command {
  readonly usage: string;
  readonly describe: string;
  /** What may follow its name, with a group for each word that it takes. */
  readonly words: RegExp;
  /** Returns what there is to say; undefined where that is the end. */
  readonly run: (ask: Ask, ...words: readonly string[]) => Promise<string | undefined>;
}

const NOT_FOUND = '  NOT FOUND';
const ONE_KEY = /^([^ \t]+)[ \t]*$/;
const NOTHING = /^$/;

const COMMANDS: Readonly<Record<string, Command>> = {
  put: {
    usage: 'put KEY VALUE',
    describe: 'store a value: all that follows the blank after the key',
    words: /^([^ \t]+)[ \t](.*)$/s,
    run: async (ask, key = '', value = '') => {
      await ask('SET', key, value);
      return '  OK';
    },
  },
  get: {
    usage: 'get KEY',
    describe: 'show the value',
    words: ONE_KEY,
    run: async (ask, key = '') => {
      const value = await ask('GET', key);
      return value === undefined ? NOT_FOUND : `  VALUE: ${onOneLine(value)}`;
    },
  },
  delete: {
    usage: 'delete KEY',
    describe: 'delete the value',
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
    describe: 'end, as Ctrl-D does',
    words: NOTHING,
    run: () => Promise.resolve(undefined),
  },
};

const HELP = Object.values(COMMANDS)
  .map(({ usage, describe }) => `  ${usage.padEnd(15)}${describe}`)
  .join('\n');

/** The members that a node knows to be up, and the owners of the ring that are not. */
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

/** The server refused, or cannot tell. */
class Refused extends Error {}

export class KvSession {
  private constructor(
    private readonly server: Contact,
    private readonly access: Access,
    private client: RespClient,
  ) {}

  /** Rejects with Disconnected where nobody answers. */
  static async begin(server: Contact, access: Access = {}): Promise<KvSession> {
    return new KvSession(server, access, await RespClient.connect(server, access));
  }

  /** Does what a line asks for; undefined where that is the end. */
  async answer(line: string): Promise<Said | undefined> {
    const [, name = '', rest = ''] = /^[ \t]*([^ \t]*)[ \t]*(.*)$/s.exec(line)!;
    if (name === '') return { text: '', exitCode: 0 };
    const command = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
    if (command === undefined) {
      const known = Object.keys(COMMANDS).join(', ');
      return { text: `  ERROR: ${shown(name)} is none of ${known}`, exitCode: BAD_INPUT };
    }
    const words = command.words.exec(rest);
    if (words === null) return { text: `  ERROR: type ${command.usage}`, exitCode: BAD_INPUT };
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
      // The code at its beginning is for programs.
      if (isError) throw new Refused(String(bytes).replace(/^[A-Z]+ /, ''));
      return bytes?.toString();
    } catch (error) {
      if (!(error instanceof Disconnected)) throw error;
      const isUnknown = isSent && ['SET', 'DEL'].includes(words[0]!);
      const outcome = isUnknown ? 'it may or may not have taken effect' : 'nothing was done';
      throw new Refused(`${error.message}; ${outcome}. The next command connects again.`);
    }
  }
}
