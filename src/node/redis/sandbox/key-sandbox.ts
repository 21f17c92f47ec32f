/** Runs the ordinary command handlers on one key in memory, for scripts and transactions. */

import { applyChange } from '../../../hash-table/data/apply-change';
import type { Entry } from '../../../host/procedure';
import { NO_VERSION } from '../../../hash-table/data/record';
import { type Command, failure, type Result, success } from '../../../hash-table/requests/command';
import { error, type RespVersion } from '../protocol/reply';
import { errorReplyOf, hasArity, parseKeyword } from '../commands/command';
import { type Done, KeyAccess } from '../commands/command-store';
import { COMMANDS } from '../command-table';
import { DATA_COMMANDS } from '../commands/data-commands';
import { unsupportedCommandError } from '../commands/unsupported-commands';

const UNDECLARED_KEY = error(
  'ERR the script had no effect, because it accessed a key that is not in KEYS; a script can access only the one key that it declares',
);

/**
 * The work that one sandbox may do, in bytes of values accessed. The Lua engine's limits do not cover
 * it. A command also has a fixed cost, which is high for the exact arithmetic of INCRBYFLOAT.
 */
const WORK_MAX = 67_108_864;
const COMMAND_WORK = 8_192;
const FLOAT_WORK = 262_144;
const TOO_MUCH_WORK = error(
  'ERR the script or transaction had no effect, because it ran too many commands for the size of its value; split it',
);

export class KeySandbox extends KeyAccess {
  /** Whether a write was applied, even if it left the same value. */
  hasWritten = false;
  hasReadTime = false;
  /** The error reply once another key is accessed or a limit is exceeded. Discard `entry` then. */
  abort: string | undefined;
  private work = 0;

  /**
   * @param key undefined if no key may be accessed
   * @param entry the key's contents; undefined if it is missing or has expired
   * @param nowMs the wall-clock time, which stands still as it does in a Redis script
   * @param timeMs what TIME returns
   */
  constructor(
    private readonly key: string | undefined,
    public entry: Entry | undefined,
    readonly nowMs: number,
    private readonly timeMs = nowMs,
  ) {
    super();
  }

  /**
   * Executes a command and returns its encoded reply.
   * @param args the command name and its arguments, as byte strings
   */
  call(args: readonly string[], protocol: RespVersion, isReadOnly = false): string {
    const name = parseKeyword(args[0]);
    const command = DATA_COMMANDS.get(name);
    if (command === undefined) return error(unavailableError(name));
    if (!hasArity(command, args))
      return error('ERR Wrong number of args calling Redis command from script');
    if (isReadOnly && command.isWrite)
      return error('ERR Write commands are not allowed from read-only scripts.');
    let reply = '';
    const respond = (encoded: string) => (reply = encoded);
    this.hasReadTime ||= name === 'time';
    const now = () => (name === 'time' ? this.timeMs : this.nowMs);
    try {
      command.run({ name, args, protocol, store: this, now, hold: () => undefined, respond });
    } catch (problem) {
      return errorReplyOf(problem);
    }
    return this.abort ?? reply;
  }

  submit({ key, operation, change, context }: Command, done: Done<Result>): void {
    this.work += change.action === 'incrementFloat' ? FLOAT_WORK : COMMAND_WORK;
    this.work += (this.entry?.value.length ?? 0) + change.offset;
    if (key !== this.key) this.abort ??= UNDECLARED_KEY;
    if (this.work > WORK_MAX) this.abort ??= TOO_MUCH_WORK;
    if (this.abort !== undefined) return;
    if (context !== undefined) {
      done(failure('fail', 'no vector clocks'));
      return;
    }
    const { entry, result } = applyChange(change, this.entry, this.nowMs);
    if (operation !== 'read') {
      this.hasWritten ||= result.status === 'applied' && (entry ?? this.entry) !== undefined;
      this.entry = entry;
    }
    done(success(result, NO_VERSION, entry?.expiresAt));
  }

  forEach<T>(
    keys: readonly string[],
    operate: (key: string, done: Done<T>) => void,
    ended: Done<readonly T[]>,
  ): void {
    const results: T[] = [];
    for (const key of keys) operate(key, (result) => results.push(result));
    if (this.abort === undefined) ended(results);
  }
}

function unavailableError(name: string): string {
  if (COMMANDS.has(name)) return 'ERR This Redis command is not allowed from script';
  return unsupportedCommandError(name) ?? 'ERR Unknown Redis command called from script';
}
