/** Connection commands: authentication, protocol negotiation and client metadata. */

import {
  type Call,
  type Command,
  CommandError,
  integerOf,
  SYNTAX_ERROR,
  unknownSubcommand,
  wordOf,
  wrongNumber,
} from './command';
import { array, bulk, integer, map, nothing, OK, plainText, type Protocol, simple } from './reply';
import { REDIS_VERSION } from './server-facts';
import type { Session } from './session';

const USER = 'default';
const WRONG_PASSWORD = 'WRONGPASS invalid username-password pair or user is disabled.';
const HELLO_FIRST =
  'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> ' +
  'option can be used to authenticate the client and select the RESP protocol version at the same time';
/** Printable ASCII without spaces, because CLIENT LIST separates its fields with spaces. */
const NAME = /^[!-~]*$/;

function ping({ words, answer }: Call): void {
  if (words.length > 2) throw new CommandError(wrongNumber('ping'));
  answer(words[1] === undefined ? simple('PONG') : bulk(words[1].toString('latin1')));
}

function echo({ words, answer }: Call): void {
  answer(bulk(words[1]!.toString('latin1')));
}

function isRight(user: Buffer | undefined, password: Buffer, session: Session): boolean {
  if (user !== undefined && user.toString('latin1') !== USER) return false;
  return session.password === undefined || session.password.matches(password);
}

function auth({ words, session, answer }: Call): void {
  if (words.length > 3) throw new CommandError(SYNTAX_ERROR);
  const user = words.length === 3 ? words[1] : undefined;
  if (session.password === undefined && user === undefined) {
    throw new CommandError(
      'ERR AUTH <password> called without any password configured for the default user. Are you sure your ' +
        'configuration is correct?',
    );
  }
  if (!isRight(user, words.at(-1)!, session)) throw new CommandError(WRONG_PASSWORD);
  session.isAuthenticated = true;
  answer(OK);
}

function protocolOf(word: Buffer): Protocol {
  const version = word.toString('latin1');
  if (version === '2') return 2;
  if (version === '3') return 3;
  throw new CommandError('NOPROTO unsupported protocol version');
}

function nameOf(word: Buffer | undefined): string {
  const name = word?.toString('latin1') ?? '';
  if (NAME.test(name)) return name;
  throw new CommandError('ERR Client names cannot contain spaces, newlines or special characters.');
}

/** HELLO [protover [AUTH username password] [SETNAME name]] */
function hello({ words, session, answer }: Call): void {
  const protocol = words[1] === undefined ? session.protocol : protocolOf(words[1]);
  let { isAuthenticated, name } = session;
  for (let i = 2; i < words.length;) {
    const option = wordOf(words[i]);
    if (option === 'auth' && i + 2 < words.length) {
      if (!isRight(words[i + 1], words[i + 2]!, session)) throw new CommandError(WRONG_PASSWORD);
      isAuthenticated = true;
      i += 3;
    } else if (option === 'setname' && i + 1 < words.length) {
      name = nameOf(words[i + 1]);
      i += 2;
    } else throw new CommandError(`ERR Syntax error in HELLO option '${option}'`);
  }
  if (!isAuthenticated) throw new CommandError(HELLO_FIRST);
  Object.assign(session, { protocol, isAuthenticated, name });
  answer(helloReply(session));
}

function helloReply({ id, protocol }: Session): string {
  return map(
    [
      ['server', bulk('redis')],
      ['version', bulk(REDIS_VERSION)],
      ['proto', integer(protocol)],
      ['id', integer(id)],
      ['mode', bulk('standalone')],
      ['role', bulk('master')],
      ['modules', array([])],
    ],
    protocol,
  );
}

function select({ words, session, answer }: Call): void {
  session.hasFailedSelect = true;
  if (integerOf(words[1]!) !== 0) throw new CommandError('ERR DB index is out of range');
  session.hasFailedSelect = false;
  answer(OK);
}

function reset({ session, answer }: Call): void {
  session.reset();
  answer(simple('RESET'));
}

function quit({ session, answer }: Call): void {
  session.hasQuit = true;
  answer(OK);
}

/** Formats a client for CLIENT INFO and CLIENT LIST. */
function clientLine(session: Session): string {
  const facts = {
    id: session.id,
    addr: session.address,
    laddr: session.localAddress,
    name: session.name,
    age: Math.floor((Date.now() - session.begunAtMs) / 1000),
    db: 0,
    user: USER,
    resp: session.protocol,
    'lib-name': session.libraryName,
    'lib-ver': session.libraryVersion,
  };
  const words = Object.entries(facts).map(([name, value]) => `${name}=${value}`);
  return `${words.join(' ')}\n`;
}

function setInfo([, , attribute, value]: readonly Buffer[], session: Session): void {
  const name = wordOf(attribute);
  if (name === 'lib-name') session.libraryName = nameOf(value);
  else if (name === 'lib-ver') session.libraryVersion = nameOf(value);
  else throw new CommandError(`ERR Unrecognized option '${name}'`);
}

function isSwitch(word: Buffer | undefined): boolean {
  return ['on', 'off'].includes(wordOf(word));
}

/** The subcommands of CLIENT, each with its arity and handler. */
const CLIENT: Readonly<Record<string, readonly [words: number, reply: (call: Call) => string]>> = {
  id: [2, ({ session }) => integer(session.id)],
  info: [2, ({ session, protocol }) => plainText(clientLine(session), protocol)],
  list: [2, ({ session, protocol }) => plainText(clientLine(session), protocol)],
  getname: [
    2,
    ({ session, protocol }) => (session.name === '' ? nothing(protocol) : bulk(session.name)),
  ],
  setname: [
    3,
    ({ words, session }) => {
      session.name = nameOf(words[2]);
      return OK;
    },
  ],
  setinfo: [
    4,
    ({ words, session }) => {
      setInfo(words, session);
      return OK;
    },
  ],
  // Accepted for compatibility; both have no effect.
  'no-evict': [3, switched],
  'no-touch': [3, switched],
};

function switched({ words }: Call): string {
  if (!isSwitch(words[2])) throw new CommandError(SYNTAX_ERROR);
  return OK;
}

function client(call: Call): void {
  const name = wordOf(call.words[1]);
  const found = Object.hasOwn(CLIENT, name) ? CLIENT[name] : undefined;
  if (found === undefined) throw new CommandError(unknownSubcommand('client', name));
  const [words, reply] = found;
  if (call.words.length !== words) throw new CommandError(wrongNumber(`client|${name}`));
  call.answer(reply(call));
}

export const CONNECTION_COMMANDS: readonly Command[] = [
  { name: 'ping', arity: -1, summary: 'Returns PONG.', group: 'connection', run: ping },
  { name: 'echo', arity: 2, summary: 'Returns its argument.', group: 'connection', run: echo },
  {
    name: 'auth',
    arity: -2,
    summary: 'Authenticates the connection.',
    group: 'connection',
    run: auth,
  },
  {
    name: 'hello',
    arity: -1,
    summary: 'Selects RESP2 or RESP3; accepts AUTH and SETNAME.',
    group: 'connection',
    run: hello,
  },
  {
    name: 'client',
    arity: -2,
    summary: 'Gets or sets information about this connection.',
    group: 'connection',
    run: client,
  },
  {
    name: 'select',
    arity: 2,
    summary: 'Selects a database; only database 0 exists.',
    group: 'connection',
    run: select,
  },
  {
    name: 'reset',
    arity: 1,
    summary: 'Resets the connection state.',
    group: 'connection',
    run: reset,
  },
  { name: 'quit', arity: -1, summary: 'Closes the connection.', group: 'connection', run: quit },
];
