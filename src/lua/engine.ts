/** Runs Redis scripts in Lua 5.1. The engine is loaded by the first script of a thread. */

import { sha1Hex } from '../host/base/sha1';
import { type LuaEngine, LuaLoadError, type Script, type ScriptCall } from '../host/lua';
import { readLuaBinary } from './binary';
import { GLOBALS, type State, TYPE } from './c-api';
import { errorReply, ReplyEncoder, untilNul } from './conversions';
import { LimitError } from './limits';
import { RedisLibrary } from './redis-library';
import { VirtualMachine } from './virtual-machine';

/** The stack indexes of the error handler, and of the script and then its result. */
const HANDLER = 1;
const RESULT = 2;

class Interpreter {
  readonly vm = new VirtualMachine(readLuaBinary());
  private readonly library = new RedisLibrary(this.vm);
  /** Where the running script raised its uncaught error. */
  private errorLocation = '';

  constructor() {
    const { vm } = this;
    vm.api.lua_enablereadonlytable(vm.main, GLOBALS, 0);
    this.library.install();
    vm.pushFunction(vm.main, (L) => this.locateError(L));
    vm.takeSnapshot();
  }

  /** Pushes the compiled script, or returns an error reply. */
  compile(source: string): string | undefined {
    const { vm } = this;
    if (vm.compile(source.replace(/^#![^\n]*/, ''), '@user_script')) return undefined;
    const message = untilNul(vm.toString(vm.main, -1));
    return errorReply(`ERR Error compiling script (new function): ${message}`);
  }

  run({ source, keys, args, protocol }: Script, call: ScriptCall): string {
    const { vm, library } = this;
    const { api, main: L } = vm;
    this.defineArray('KEYS', keys);
    this.defineArray('ARGV', args);
    api.lua_enablereadonlytable(L, GLOBALS, 1);
    const invalid = this.compile(source);
    if (invalid !== undefined) return invalid;

    library.call = call;
    library.protocol = 2;
    this.errorLocation = '';
    const isOk = api.lua_pcall(L, 0, HANDLER) === 0;
    api.lua_settop(L, RESULT);
    if (isOk) return new ReplyEncoder(vm, protocol, library.hasBooleans).encode(RESULT);
    return errorReply(`${this.errorMessage()} script: ${sha1Hex(source)}${this.errorLocation}`);
  }

  private defineArray(name: string, items: readonly string[]): void {
    const { vm } = this;
    vm.api.lua_createtable(vm.main, 0, 0);
    items.forEach((item, index) => {
      vm.pushString(vm.main, item);
      vm.api.lua_rawseti(vm.main, -2, index + 1);
    });
    vm.setField(vm.main, name, GLOBALS);
  }

  /** The error handler. It runs before the stack unwinds, and leaves the error unchanged. */
  private locateError(L: State): number {
    const raiser = this.vm.frame(L, 1);
    const frame = raiser?.isLua === false ? this.vm.frame(L, 2) : raiser;
    if (frame !== undefined) this.errorLocation = `, on ${frame.source}:${frame.line}.`;
    return 1;
  }

  private errorMessage(): string {
    const { vm } = this;
    const { api, main: L } = vm;
    if (api.lua_type(L, RESULT) === TYPE.table) {
      const type = vm.getField(L, 'err');
      const hasMessage = type === TYPE.string || type === TYPE.number;
      return hasMessage ? untilNul(vm.toString(L, -1)) : 'ERR unknown error';
    }
    vm.getField(L, 'tostring', GLOBALS);
    api.lua_insert(L, RESULT);
    api.lua_call(L, 1, 1);
    return `ERR ${untilNul(vm.toString(L, -1))}`;
  }
}

/** All runs of a thread share one interpreter, which keeps nothing from one script to the next. */
const shared: { interpreter?: Interpreter | LuaLoadError } = {};

/** V8 reserves this space to replace bounds checks. Only a flag at startup prevents that. */
const NO_ADDRESS_SPACE =
  'Node.js could not reserve 10 GB of address space for WebAssembly; raise the limit (ulimit -v, LimitAS) or set NODE_OPTIONS=--disable-wasm-trap-handler';

function load(): Interpreter | LuaLoadError {
  try {
    return new Interpreter();
  } catch (error) {
    const { message } = error as Error;
    return new LuaLoadError(
      /(allocate|out of).* memory/i.test(message) ? NO_ADDRESS_SPACE : message,
    );
  }
}

/**
 * Loads the engine now; otherwise the first script does so. Returns the error if it cannot be
 * loaded. There is only one attempt, because an attempt blocks the thread.
 */
export function loadLuaEngine(): LuaLoadError | undefined {
  shared.interpreter ??= load();
  return shared.interpreter instanceof LuaLoadError ? shared.interpreter : undefined;
}

function isolate<T>(use: (interpreter: Interpreter) => T): T | LimitError {
  const interpreter = (shared.interpreter ??= load());
  if (interpreter instanceof LuaLoadError) throw interpreter;
  return interpreter.vm.isolate(() => use(interpreter));
}

export const luaEngine: LuaEngine = {
  run(script, call) {
    // Any other exception is a failure of the script, which must not take down its node.
    const thrownByCall: unknown[] = [];
    const watchedCall: ScriptCall = (argv, protocol) => {
      try {
        return call(argv, protocol);
      } catch (error) {
        thrownByCall.push(error);
        throw error;
      }
    };
    const result = isolate((interpreter) => interpreter.run(script, watchedCall));
    if (thrownByCall.length > 0) throw thrownByCall[0];
    if (typeof result === 'string') return { reply: result, aborted: false };
    return { reply: errorReply(`ERR ${result.message}`), aborted: true };
  },
  check(source) {
    const result = isolate((interpreter) => interpreter.compile(source));
    return result instanceof LimitError ? errorReply(`ERR ${result.message}`) : result;
  },
};
