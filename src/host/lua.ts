/**
 * The interface of the Lua engine. All strings have one character per byte, and all replies are
 * encoded in RESP.
 */

export interface Script {
  readonly source: string;
  readonly keys: readonly string[];
  readonly args: readonly string[];
  /** The RESP version of the script's reply. */
  readonly protocol: 2 | 3;
}

/**
 * Executes a `redis.call` or `redis.pcall`, and returns the reply in the given RESP version. An
 * exception ends the script, which cannot catch it, and propagates out of `LuaEngine.run`.
 * @param argv the command name and its arguments; never empty
 */
export type ScriptCall = (argv: readonly string[], protocol: 2 | 3) => string;

export interface ScriptResult {
  readonly reply: string;
  /**
   * True if the script exceeded a limit, in which case its writes must be discarded. A script that
   * raises an error is not aborted: as in Redis, its earlier writes stand.
   */
  readonly aborted: boolean;
}

/** The engine cannot be loaded in this process. The message gives the cause and the fix. */
export class LuaLoadError extends Error {}

/** Results depend only on the arguments and on the replies of `call`. */
export interface LuaEngine {
  run(script: Script, call: ScriptCall): ScriptResult;
  /** Compiles a script without running it. Returns an error reply if it is invalid. */
  check(source: string): string | undefined;
}
