/** Parses and executes the commands of `kv`. */

import { escapeControlCharacters, quoteInput } from '../../../common/input-error';
import { toByteString } from '../../../node/redis/protocol/byte-string';
import {
  type ClientCredentials,
  ConnectionError,
  RespClient,
} from '../../../server/client/resp-client';
import type { RespReply } from '../../../server/client/reply-parser';
import type { Contact } from '../../../host/base/contact';

export interface KvResult {
  readonly text: string;
  /**
   * The exit code for this input line: 0 on success, 1 if the request failed, 2 for invalid input.
   */
  readonly exitCode: number;
}

const FAILED = 1;
const BAD_INPUT = 2;

/** The session operations that are available to a command. */
interface CommandContext {
  /** Sends a request. Resolves with the reply, or undefined for a null reply. */
  readonly send: (...words: readonly string[]) => Promise<string | undefined>;
  /** Sends a request whose reply is an array. */
  readonly list: (...words: readonly string[]) => Promise<string[]>;
  /** The context of the latest `siblings` command for each key. */
  readonly contexts: Map<string, string>;
}

interface KvCommand {
  readonly usage: string;
  readonly describe: string;
  /** Matches the text after the command name, with one capture group per argument. */
  readonly argsPattern: RegExp;
  /** Runs the command. Resolves with its output, or with undefined to end the session. */
  readonly run: (
    session: CommandContext,
    ...argsPattern: readonly string[]
  ) => Promise<string | undefined>;
}

const NOT_FOUND = '  NOT FOUND';
const ONE_KEY = /^([^ \t]+)[ \t]*$/;
const KEY_AND_VALUE = /^([^ \t]+)[ \t](.*)$/s;
const NO_ARGUMENTS = /^$/;

const COMMANDS: Readonly<Record<string, KvCommand>> = {
  put: {
    usage: 'put KEY VALUE',
    describe: 'store a value; VALUE is the rest of the line',
    argsPattern: KEY_AND_VALUE,
    run: async ({ send }, key = '', value = '') => {
      await send('SET', key, value);
      return '  OK';
    },
  },
  get: {
    usage: 'get KEY',
    describe: 'show the value of a key',
    argsPattern: ONE_KEY,
    run: async ({ send }, key = '') => {
      const value = await send('GET', key);
      return value === undefined ? NOT_FOUND : formatValue(value);
    },
  },
  delete: {
    usage: 'delete KEY',
    describe: 'delete a key',
    argsPattern: ONE_KEY,
    run: async ({ send }, key = '') =>
      (await send('DEL', key)) === '0' ? NOT_FOUND : '  OK (deleted)',
  },
  siblings: {
    usage: 'siblings KEY',
    describe: 'show all concurrent values of a key (vector clocks)',
    argsPattern: ONE_KEY,
    run: async ({ list, contexts }, key = '') => {
      const [context, ...values] = await list('GETSIBLINGS', key);
      contexts.set(key, context!);
      return values.map(formatValue).join('\n') || NOT_FOUND;
    },
  },
  resolve: {
    usage: 'resolve KEY VALUE',
    describe: 'replace exactly the values that "siblings KEY" showed',
    argsPattern: KEY_AND_VALUE,
    run: async ({ send, contexts }, key = '', value = '') => {
      const context = contexts.get(key);
      if (context === undefined) throw new RequestError(`run "siblings ${key}" first`);
      await send('SET', key, value, 'CONTEXT', context);
      return '  OK';
    },
  },
  info: {
    usage: 'info',
    describe: 'show the nodes of the cluster',
    argsPattern: NO_ARGUMENTS,
    run: async ({ send }) => formatMembers((await send('INFO', 'cluster')) ?? ''),
  },
  help: {
    usage: 'help',
    describe: 'show this list of commands',
    argsPattern: NO_ARGUMENTS,
    run: () => Promise.resolve(HELP),
  },
  exit: {
    usage: 'exit',
    describe: 'quit (or press Ctrl-D)',
    argsPattern: NO_ARGUMENTS,
    run: () => Promise.resolve(undefined),
  },
};

const HELP = Object.values(COMMANDS)
  .map(({ usage, describe }) => `  ${usage.padEnd(19)}${describe}`)
  .join('\n');

function formatValue(value: string): string {
  return `  VALUE: ${escapeControlCharacters(value)}`;
}

/** Lists the members that are up, followed by the ring owners that are down. */
function formatMembers(info: string): string {
  const namesOf = (field: string) =>
    new RegExp(`^${field}:(.*)\r$`, 'm').exec(info)?.[1]!.split(' ').filter(Boolean) ?? [];
  const members = namesOf('members');
  const addresses = namesOf('owner_addresses');
  // A proxy knows the ring, but not the membership.
  if (members.length === 0 && addresses.length > 0)
    return [`  ── Ring Owners (${addresses.length}) ──`, ...addresses].join('\n    ');
  const missing = namesOf('owners').filter((owner) => !members.includes(owner));
  return [
    `  ── Cluster Members (${members.length + missing.length}) ──`,
    ...members.map((name) => `    [ALIVE] ${name}`),
    ...missing.map((name) => `    [DOWN]  ${name}`),
  ].join('\n');
}

/** Thrown when a request fails or its outcome is unknown. */
class RequestError extends Error {}

export class KvSession {
  private readonly commandContext: CommandContext = {
    send: async (...words) => (await this.send(words)).bytes?.toString(),
    list: async (...words) => (await this.send(words)).items!.map(({ bytes }) => String(bytes)),
    contexts: new Map(),
  };

  private constructor(
    private readonly server: Contact,
    private readonly access: ClientCredentials,
    private client: RespClient,
  ) {}

  /** Opens a session with a node. Rejects with ConnectionError if the node is unreachable. */
  static async connect(server: Contact, access: ClientCredentials = {}): Promise<KvSession> {
    return new KvSession(server, access, await RespClient.connect(server, access));
  }

  /** Executes one input line. Resolves with undefined if the line ends the session. */
  async execute(line: string): Promise<KvResult | undefined> {
    const [, name = '', rest = ''] = /^[ \t]*([^ \t]*)[ \t]*(.*)$/s.exec(line)!;
    if (name === '') return { text: '', exitCode: 0 };
    const command = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
    if (command === undefined) {
      const known = Object.keys(COMMANDS).join(', ');
      return {
        text: `  ERROR: unknown command ${quoteInput(name)}; use one of ${known}`,
        exitCode: BAD_INPUT,
      };
    }
    const words = command.argsPattern.exec(rest);
    if (words === null) return { text: `  ERROR: usage: ${command.usage}`, exitCode: BAD_INPUT };
    try {
      const text = await command.run(this.commandContext, ...words.slice(1));
      return text === undefined ? undefined : { text, exitCode: 0 };
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      return { text: `  ERROR: ${escapeControlCharacters(error.message)}`, exitCode: FAILED };
    }
  }

  close(): void {
    this.client.close();
  }

  private async send(words: readonly string[]): Promise<RespReply> {
    let isSent = false;
    try {
      if (!this.client.isConnected)
        this.client = await RespClient.connect(this.server, this.access);
      isSent = true;
      const reply = await this.client.send(...words.map(toByteString));
      // Strip the machine-readable error code, such as ERR, from the start of the message.
      if (reply.isError) throw new RequestError(String(reply.bytes).replace(/^[A-Z]+ /, ''));
      return reply;
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      const isUnknown = isSent && ['SET', 'DEL'].includes(words[0]!);
      const outcome = isUnknown
        ? 'the command may or may not have taken effect'
        : 'the command had no effect';
      throw new RequestError(`${error.message}; ${outcome}. The next command will reconnect.`);
    }
  }
}
