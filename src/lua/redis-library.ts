/** The globals that Redis 7 gives to scripts: the `redis` table, and its versions of built-ins. */

import { sha1Hex } from '../host/base/sha1';
import type { ScriptCall } from '../host/lua';
import { GLOBALS, type State, TYPE } from './c-api';
import { formatNumber, pushError, pushRecord, pushReply, untilNul } from './conversions';
import { COST } from './limits';
import type { HostFunction, VirtualMachine } from './virtual-machine';

const CONSTANTS = {
  LOG_DEBUG: 0,
  LOG_VERBOSE: 1,
  LOG_NOTICE: 2,
  LOG_WARNING: 3,
  REPL_NONE: 0,
  REPL_AOF: 1,
  REPL_SLAVE: 2,
  REPL_REPLICA: 2,
  REPL_ALL: 3,
  REDIS_VERSION_NUM: 0x07_02_00,
};

export class RedisLibrary {
  /** Executes the commands of the running script. */
  call: ScriptCall | undefined;
  /** The RESP version that the running script selected. */
  protocol: 2 | 3 = 2;

  constructor(private readonly vm: VirtualMachine) {}

  /** Whether the script's reply may contain booleans. */
  get hasBooleans(): boolean {
    return this.protocol === 3;
  }

  /** Defines the globals. The table of globals must be writable. */
  install(): void {
    const { vm } = this;
    const { api, main: L } = vm;
    api.lua_createtable(L, 0, 0);
    for (const [name, body] of Object.entries(this.functions())) {
      vm.pushFunction(L, body);
      vm.setField(L, name);
    }
    for (const [name, value] of Object.entries(CONSTANTS)) {
      api.lua_pushnumber(L, value);
      vm.setField(L, name);
    }
    vm.pushString(L, '7.2.0');
    vm.setField(L, 'REDIS_VERSION');
    api.lua_enablereadonlytable(L, -1, 1);
    vm.setField(L, 'redis', GLOBALS);

    vm.pushFunction(L, (caller) => this.protectedCall(caller));
    vm.setField(L, 'pcall', GLOBALS);

    api.lua_getmetatable(L, GLOBALS);
    api.lua_enablereadonlytable(L, -1, 0);
    vm.pushFunction(L, (caller) => this.rejectUnknownGlobal(caller));
    vm.setField(L, '__index');
    api.lua_enablereadonlytable(L, -1, 1);
    vm.pop(L);
  }

  private functions(): Record<string, HostFunction> {
    const { vm } = this;
    const { api } = vm;
    const replyTable = (push: (L: State, text: string) => void) => (L: State) => {
      if (api.lua_gettop(L) === 1 && api.lua_type(L, 1) === TYPE.string) push(L, vm.toString(L, 1));
      else pushError(vm, L, 'ERR wrong number or type of arguments');
      return 1;
    };
    const isAtMost = (L: State, max: number) => {
      const value = Math.trunc(api.lua_tonumber(L, 1));
      return value >= 0 && value <= max;
    };
    const returnTrue = (L: State) => {
      api.lua_pushboolean(L, 1);
      return 1;
    };
    return {
      call: (L) => (this.command(L) ? 1 : api.lua_error(L)),
      pcall: (L) => {
        this.command(L);
        return 1;
      },
      error_reply: replyTable((L, text) => {
        pushError(vm, L, untilNul(text).replace(/^-/, ''));
      }),
      status_reply: replyTable((L, text) => {
        pushRecord(vm, L, 'ok', text);
      }),
      sha1hex: (L) => {
        if (api.lua_gettop(L) !== 1) this.raise(L, 'wrong number of arguments');
        const text = vm.toString(L, 1);
        vm.charge((text.length + 256) * COST.hashedByte);
        vm.pushString(L, sha1Hex(text));
        return 1;
      },
      setresp: (L) => {
        if (api.lua_gettop(L) !== 1) this.raise(L, 'redis.setresp() requires one argument.');
        const version = Math.trunc(api.lua_tonumber(L, 1));
        if (version !== 2 && version !== 3) this.raise(L, 'RESP version must be 2 or 3.');
        this.protocol = version;
        return 0;
      },
      // A script must not fill the node's log, and its effects are always replicated.
      log: (L) => {
        if (api.lua_gettop(L) < 2) this.raise(L, 'redis.log() requires two arguments or more.');
        if (api.lua_isnumber(L, 1) === 0)
          this.raise(L, 'First argument must be a number (log level).');
        if (!isAtMost(L, CONSTANTS.LOG_WARNING)) this.raise(L, 'Invalid debug level.');
        return 0;
      },
      set_repl: (L) => {
        if (api.lua_gettop(L) !== 1) this.raise(L, 'redis.set_repl() requires two arguments.');
        if (isAtMost(L, CONSTANTS.REPL_ALL)) return 0;
        return this.raise(
          L,
          'Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.',
        );
      },
      replicate_commands: returnTrue,
      acl_check_cmd: returnTrue,
    };
  }

  /** Executes the command on the stack and pushes its reply. Returns false if that is an error. */
  private command(L: State): boolean {
    const { vm } = this;
    const reject = (message: string) => {
      pushError(vm, L, `ERR ${message}`);
      return false;
    };
    const argv: string[] = [];
    for (let i = 1, count = vm.api.lua_gettop(L); i <= count; i++) {
      const type = vm.api.lua_type(L, i);
      vm.charge(COST.hostFunction);
      if (type === TYPE.string) argv.push(vm.toString(L, i));
      else if (type === TYPE.number) argv.push(formatNumber(vm, L, i));
      else return reject('Lua redis lib command arguments must be strings or integers');
    }
    if (argv.length === 0)
      return reject('Please specify at least one argument for this redis lib call');
    vm.charge(COST.command);
    const reply = this.call!(argv, this.protocol);
    pushReply(vm, L, reply);
    return !reply.startsWith('-');
  }

  /** Like Lua's `pcall`, but returns the message of an error table instead of the table. */
  private protectedCall(L: State): number {
    const { vm } = this;
    const { api } = vm;
    api.luaL_checkany(L, 1);
    const isOk = api.lua_pcall(L, api.lua_gettop(L) - 1, 0) === 0;
    if (!isOk && api.lua_type(L, 1) === TYPE.table) {
      const type = vm.getField(L, 'err');
      if (type === TYPE.string || type === TYPE.number) api.lua_insert(L, 1);
      vm.pop(L);
    }
    api.lua_checkstack(L, 1);
    api.lua_pushboolean(L, Number(isOk));
    api.lua_insert(L, 1);
    return api.lua_gettop(L);
  }

  private rejectUnknownGlobal(L: State): never {
    const { vm } = this;
    const message = `Script attempted to access nonexistent global variable '${vm.toString(L, 2)}'`;
    vm.api.luaL_where(L, 1);
    vm.pushString(L, vm.toString(L, -1) + message);
    return vm.api.lua_error(L);
  }

  private raise(L: State, message: string): never {
    pushError(this.vm, L, `ERR ${message}`);
    return this.vm.api.lua_error(L);
  }
}
