/** EVAL, its variants, and SCRIPT. The script cache is local; the source travels with each call. */

import { array, bulk, integer, OK } from '../protocol/reply';
import {
  arityError,
  type CommandCall,
  CommandError,
  parseKey,
  parseKeyword,
  type RespCommand,
  unknownSubcommandError,
} from '../commands/command';
import type { Procedure, Words } from './procedure-encoding';
import type { ScriptCache } from '../commands/script-cache';
import { EVAL_NAMES, isReadOnlyScript, parseScriptArguments, SCRIPTING_OFF } from './script-call';
import type { ServerContext } from '../commands/server-context';
import { procedureCommand, procedureReply, requireSmallProcedure } from './submit-procedure';

const COMPILE_ERROR = '-ERR Error compiling script';

export function scriptsOf({ scripts }: ServerContext): ScriptCache {
  if (scripts === undefined) throw new CommandError(SCRIPTING_OFF);
  return scripts;
}

/** Returns the only key that a script declares, if any. */
export function scriptKeyOf(keys: Words): string | undefined {
  const [key, other] = new Set(keys);
  if (other === undefined) return key === undefined ? undefined : parseKey(key);
  throw new CommandError(
    'ERR a script can declare only one key, because different keys are stored on different replicas',
  );
}

/** Turns EVALSHA into EVAL, unless the script is not in the cache. */
export function withSource(words: Words, scripts: ScriptCache): Words {
  const name = parseKeyword(words[0]);
  const source = name.startsWith('evalsha') ? scripts.get(words[1]!) : undefined;
  return source === undefined ? words : [name.replace('sha', ''), source, ...words.slice(2)];
}

function evaluate({ args, protocol, server, store, respond }: CommandCall): void {
  const scripts = scriptsOf(server);
  const key = scriptKeyOf(parseScriptArguments(args).keys);
  const words = withSource(args, scripts);
  // Reports NOSCRIPT and an invalid shebang without a request to the store.
  isReadOnlyScript(words);
  const procedure: Procedure = { kind: 'command', protocol, commands: [words] };
  requireSmallProcedure(procedure);
  // The script is cached before it is compiled, because a pipelined EVALSHA may follow.
  const added = words === args ? scripts.add(args[1]!) : undefined;
  const command = procedureCommand(key, procedure);
  store.submit(command, (result) => {
    const reply = procedureReply(command, result);
    if (added !== undefined && reply.startsWith(COMPILE_ERROR)) scripts.delete(added);
    respond(reply);
  });
}

/** A node compiles the script, so that the proxy needs no engine. */
function load({ args, protocol, store, respond }: CommandCall, scripts: ScriptCache): void {
  const procedure: Procedure = { kind: 'command', protocol, commands: [args] };
  requireSmallProcedure(procedure);
  const command = procedureCommand(undefined, procedure);
  store.submitBlocking(command, (result) => {
    const reply = procedureReply(command, result);
    respond(reply === OK ? bulk(scripts.add(args[2]!)) : reply);
  });
}

function script(call: CommandCall): void {
  const { args, server, respond } = call;
  const scripts = scriptsOf(server);
  const name = parseKeyword(args[1]);
  const rest = args.slice(2);
  switch (name) {
    case 'load':
      if (rest.length !== 1) throw new CommandError(arityError('script|load'));
      load(call, scripts);
      return;
    case 'exists':
      if (rest.length === 0) throw new CommandError(arityError('script|exists'));
      respond(array(rest.map((digest) => integer(Number(scripts.has(digest))))));
      return;
    case 'flush':
      if (rest.length > 1 || !['sync', 'async'].includes(parseKeyword(rest[0] ?? 'sync')))
        throw new CommandError('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
      scripts.clear();
      respond(OK);
      return;
    default:
      throw new CommandError(unknownSubcommandError('script', name));
  }
}

export const SCRIPT_COMMANDS: readonly RespCommand[] = [
  ...EVAL_NAMES.map((name): RespCommand => {
    const isReadOnly = name.endsWith('_ro');
    const kind = `${name.includes('sha') ? 'cached ' : ''}${isReadOnly ? 'read-only ' : ''}`;
    return {
      name,
      arity: -3,
      summary: `Runs a ${kind}Lua script on at most one key.`,
      group: 'scripting',
      ...(!isReadOnly && { isWrite: true }),
      run: evaluate,
    };
  }),
  {
    name: 'script',
    arity: -2,
    summary: "Manages this server's script cache; supports LOAD, EXISTS and FLUSH.",
    group: 'scripting',
    run: script,
  },
];
