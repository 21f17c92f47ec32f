/** Connection commands: authentication, protocol negotiation and client metadata. */

import {
  type CommandCall,
  type DataCall,
  type DataCommand,
  type RespCommand,
  CommandError,
  parseInteger,
  SYNTAX_ERROR,
  unknownSubcommandError,
  parseKeyword,
  arityError,
} from './command';
import {
  array,
  bulk,
  integer,
  map,
  nullReply,
  OK,
  verbatim,
  type RespVersion,
  simple,
} from '../protocol/reply';
import { REDIS_VERSION } from './server-context';
import type { ClientSession } from './client-session';

const USER = 'default';
const WRONG_PASSWORD = 'WRONGPASS invalid username-password pair or user is disabled.';
const HELLO_FIRST =
  'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> ' +
  'option can be used to authenticate the client and select the RESP protocol version at the same time';
/**
 * Matches a valid client name: printable ASCII without spaces, because CLIENT LIST separates its
 * fields with spaces.
 */
const NAME = /^[!-~]*$/;

function ping({ args, respond }: DataCall): void {
  if (args.length > 2) throw new CommandError(arityError('ping'));
  respond(args[1] === undefined ? simple('PONG') : bulk(args[1]));
}

function echo({ args, respond }: DataCall): void {
  respond(bulk(args[1]!));
}

function checkCredentials(
  user: string | undefined,
  password: string,
  session: ClientSession,
): boolean {
  if (user !== undefined && user !== USER) return false;
  return session.checkPassword?.(password) ?? true;
}

function auth({ args, session, respond }: CommandCall): void {
  if (args.length > 3) throw new CommandError(SYNTAX_ERROR);
  const user = args.length === 3 ? args[1] : undefined;
  if (session.checkPassword === undefined && user === undefined) {
    throw new CommandError(
      'ERR AUTH <password> called without any password configured for the default user. Are you sure your ' +
        'configuration is correct?',
    );
  }
  if (!checkCredentials(user, args.at(-1)!, session)) throw new CommandError(WRONG_PASSWORD);
  session.isAuthenticated = true;
  respond(OK);
}

function parseRespVersion(version: string): RespVersion {
  if (version === '2') return 2;
  if (version === '3') return 3;
  throw new CommandError('NOPROTO unsupported protocol version');
}

function parseClientName(name = ''): string {
  if (NAME.test(name)) return name;
  throw new CommandError('ERR Client names cannot contain spaces, newlines or special characters.');
}

/** HELLO [protover [AUTH username password] [SETNAME name]] */
function hello({ args, session, respond }: CommandCall): void {
  const protocol = args[1] === undefined ? session.protocol : parseRespVersion(args[1]);
  let { isAuthenticated, name } = session;
  for (let i = 2; i < args.length;) {
    const option = parseKeyword(args[i]);
    if (option === 'auth' && i + 2 < args.length) {
      if (!checkCredentials(args[i + 1], args[i + 2]!, session))
        throw new CommandError(WRONG_PASSWORD);
      isAuthenticated = true;
      i += 3;
    } else if (option === 'setname' && i + 1 < args.length) {
      name = parseClientName(args[i + 1]);
      i += 2;
    } else throw new CommandError(`ERR Syntax error in HELLO option '${option}'`);
  }
  if (!isAuthenticated) throw new CommandError(HELLO_FIRST);
  Object.assign(session, { protocol, isAuthenticated, name });
  respond(helloReply(session));
}

function helloReply({ id, protocol }: ClientSession): string {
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

function select({ args, session, respond }: CommandCall): void {
  session.hasFailedSelect = true;
  if (parseInteger(args[1]!) !== 0) throw new CommandError('ERR DB index is out of range');
  session.hasFailedSelect = false;
  respond(OK);
}

function reset({ session, respond }: CommandCall): void {
  session.reset();
  respond(simple('RESET'));
}

function quit({ session, respond }: CommandCall): void {
  session.hasQuit = true;
  respond(OK);
}

/** Formats a client for CLIENT INFO and CLIENT LIST. */
function formatClientInfo({ session, now }: CommandCall): string {
  const facts = {
    id: session.id,
    addr: session.address,
    laddr: session.localAddress,
    name: session.name,
    age: Math.floor((now() - session.connectedAtMs) / 1000),
    db: 0,
    user: USER,
    resp: session.protocol,
    'lib-name': session.libraryName,
    'lib-ver': session.libraryVersion,
  };
  const words = Object.entries(facts).map(([name, value]) => `${name}=${value}`);
  return `${words.join(' ')}\n`;
}

function setInfo([, , attribute, value]: readonly string[], session: ClientSession): void {
  const name = parseKeyword(attribute);
  if (name === 'lib-name') session.libraryName = parseClientName(value);
  else if (name === 'lib-ver') session.libraryVersion = parseClientName(value);
  else throw new CommandError(`ERR Unrecognized option '${name}'`);
}

function isOnOrOff(word: string | undefined): boolean {
  return ['on', 'off'].includes(parseKeyword(word));
}

/** The subcommands of CLIENT, each with its arity and handler. */
const CLIENT_SUBCOMMANDS: Readonly<
  Record<string, readonly [words: number, reply: (call: CommandCall) => string]>
> = {
  id: [2, ({ session }) => integer(session.id)],
  info: [2, (call) => verbatim(formatClientInfo(call), call.protocol)],
  list: [2, (call) => verbatim(formatClientInfo(call), call.protocol)],
  getname: [
    2,
    ({ session, protocol }) => (session.name === '' ? nullReply(protocol) : bulk(session.name)),
  ],
  setname: [
    3,
    ({ args, session }) => {
      session.name = parseClientName(args[2]);
      return OK;
    },
  ],
  setinfo: [
    4,
    ({ args, session }) => {
      setInfo(args, session);
      return OK;
    },
  ],
  // NO-EVICT and NO-TOUCH are accepted for compatibility, but have no effect.
  'no-evict': [3, acceptOnOrOff],
  'no-touch': [3, acceptOnOrOff],
};

function acceptOnOrOff({ args }: CommandCall): string {
  if (!isOnOrOff(args[2])) throw new CommandError(SYNTAX_ERROR);
  return OK;
}

function client(call: CommandCall): void {
  const name = parseKeyword(call.args[1]);
  const found = Object.hasOwn(CLIENT_SUBCOMMANDS, name) ? CLIENT_SUBCOMMANDS[name] : undefined;
  if (found === undefined) throw new CommandError(unknownSubcommandError('client', name));
  const [words, reply] = found;
  if (call.args.length !== words) throw new CommandError(arityError(`client|${name}`));
  call.respond(reply(call));
}

export const ECHO_COMMANDS: readonly DataCommand[] = [
  { name: 'ping', arity: -1, summary: 'Returns PONG.', group: 'connection', run: ping },
  { name: 'echo', arity: 2, summary: 'Returns the given string.', group: 'connection', run: echo },
];

export const CONNECTION_COMMANDS: readonly RespCommand[] = [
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
