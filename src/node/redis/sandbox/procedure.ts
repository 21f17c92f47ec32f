/** Evaluates a script or transaction against one key, as a pure function. */

import type { ProcedureInput, ProcedureOutput } from '../../../host/procedure';
import { VALUE_BYTES_MAX } from '../../../hash-table/data/record';
import { type LuaEngine, LuaLoadError } from '../../../host/lua';
import { array, error, OK, type RespVersion } from '../protocol/reply';
import { errorReplyOf, parseKeyword } from '../commands/command';
import { keysOf } from '../procedures/command-keys';
import { REPLY_TOO_LARGE } from '../commands/error-replies';
import { KeySandbox } from './key-sandbox';
import { decodeProcedure, encodeList, type Words } from '../procedures/procedure-encoding';
import {
  isReadOnlyScript,
  isScriptCall,
  parseScriptArguments,
  parseShebang,
  SCRIPTING_OFF,
} from '../procedures/script-call';

/** Each script has its own time limit, so their number bounds the time of a transaction. */
const SCRIPTS_MAX = 4;
const TOO_MANY_SCRIPTS = error(
  `ERR the transaction had no effect, because it runs more than ${SCRIPTS_MAX} scripts on one key; split it`,
);

type LoadEngine = () => LuaEngine | LuaLoadError;

/** Unwinds a procedure that must have no effect. */
class Abort extends Error {
  constructor(readonly reply: string) {
    super(reply);
  }
}

/** @param lua loads the engine; undefined if scripting is disabled */
export function evaluateProcedure(
  { program: encoded, key, entry, now, time }: ProcedureInput,
  lua: LoadEngine | undefined,
): ProcedureOutput {
  const stopped = (reply: string) => ({ status: 'stopped', entry: undefined, reply }) as const;
  const procedure = decodeProcedure(encoded);
  if (procedure === undefined) return stopped(error('ERR invalid program; upgrade this node'));
  const { kind, protocol, commands } = procedure;
  if (commands.filter(isScriptCall).length > SCRIPTS_MAX) return stopped(TOO_MANY_SCRIPTS);
  const hasKey = commands.some((words) => keysOf(words).length > 0);
  const sandbox = new KeySandbox(hasKey ? key : undefined, entry, now, time);
  const evaluation = new Evaluation(sandbox, protocol, lua);
  try {
    const replies = commands.map((words) => evaluation.run(words));
    const reply =
      kind === 'command' ? replies[0]! : (kind === 'part' ? encodeList : array)(replies);
    const { hasWritten, hasReadTime } = sandbox;
    if (!hasWritten) return { status: 'unchanged', entry: undefined, reply, hasReadTime };
    return { status: 'written', entry: sandbox.entry, reply };
  } catch (problem) {
    if (problem instanceof Abort) return stopped(problem.reply);
    throw problem;
  }
}

class Evaluation {
  private replyBytes = 0;

  constructor(
    private readonly sandbox: KeySandbox,
    private readonly protocol: RespVersion,
    private readonly lua: LoadEngine | undefined,
  ) {}

  run(words: Words): string {
    let reply;
    try {
      reply = this.execute(words);
    } catch (problem) {
      reply = errorReplyOf(problem);
    }
    this.replyBytes += reply.length;
    if (this.replyBytes > VALUE_BYTES_MAX) throw new Abort(REPLY_TOO_LARGE);
    return reply;
  }

  private execute(words: Words): string {
    if (isScriptCall(words)) return this.runScript(words);
    const name = parseKeyword(words[0]);
    if (name === 'unwatch') return OK;
    if (name !== 'script') return this.call(words, this.protocol, false);
    const [, , source = ''] = words;
    parseShebang(source);
    return this.engine().check(source) ?? OK;
  }

  private runScript(words: Words): string {
    const script = { source: words[1]!, ...parseScriptArguments(words), protocol: this.protocol };
    const isReadOnly = isReadOnlyScript(words);
    const { reply, aborted } = this.engine().run(script, (argv, protocol) =>
      this.call(argv, protocol, isReadOnly),
    );
    if (aborted) throw new Abort(reply);
    return reply;
  }

  private call(words: Words, protocol: RespVersion, isReadOnly: boolean): string {
    const reply = this.sandbox.call(words, protocol, isReadOnly);
    if (this.sandbox.abort !== undefined) throw new Abort(this.sandbox.abort);
    return reply;
  }

  private engine(): LuaEngine {
    if (this.lua === undefined) throw new Abort(error(SCRIPTING_OFF));
    const engine = this.lua();
    if (!(engine instanceof LuaLoadError)) return engine;
    // As when scripting is off, the whole procedure has no effect, so any node may repeat this reply.
    throw new Abort(
      error(
        `ERR the script did not run, because a node cannot load the Lua engine: ${engine.message}`,
      ),
    );
  }
}
