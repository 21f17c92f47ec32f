/**
 * The parts of Lua 5.1's C API that the binding uses. The module exports none of them, so they are
 * located by number, and every number here belongs to lua-redis-wasm 1.5.0. For another build, find
 * them with `wasm2wat`: the functions appear in the order of Lua's source files.
 */

/** The address of a `lua_State`. Each coroutine has its own. */
export type State = number;

export interface CApi {
  lua_checkstack(L: State, slots: number): number;
  lua_gettop(L: State): number;
  lua_settop(L: State, index: number): void;
  lua_insert(L: State, index: number): void;
  lua_pushvalue(L: State, index: number): void;
  lua_type(L: State, index: number): number;
  lua_isnumber(L: State, index: number): number;
  lua_tonumber(L: State, index: number): number;
  lua_toboolean(L: State, index: number): number;
  lua_tolstring(L: State, index: number, lengthAddress: number): number;
  lua_pushnil(L: State): void;
  lua_pushnumber(L: State, value: number): void;
  lua_pushlstring(L: State, address: number, length: number): void;
  lua_pushcclosure(L: State, tableSlot: number, upvalues: number): void;
  lua_pushboolean(L: State, value: number): void;
  lua_rawget(L: State, index: number): void;
  lua_rawgeti(L: State, index: number, n: number): void;
  lua_createtable(L: State, items: number, fields: number): void;
  lua_getmetatable(L: State, index: number): number;
  lua_rawset(L: State, index: number): void;
  lua_rawseti(L: State, index: number, n: number): void;
  lua_call(L: State, args: number, results: number): void;
  /** This build always keeps all results. */
  lua_pcall(L: State, args: number, handler: number): number;
  lua_error(L: State): never;
  lua_next(L: State, index: number): number;
  lua_enablereadonlytable(L: State, index: number, isReadOnly: number): void;
  lua_getstack(L: State, level: number, debugAddress: number): number;
  lua_getinfo(L: State, whatAddress: number, debugAddress: number): number;
  luaL_where(L: State, level: number): void;
  luaL_checkany(L: State, index: number): void;
  luaL_loadbuffer(L: State, address: number, length: number, nameAddress: number): number;
}

export const FUNCTION_INDEXES: Readonly<Record<keyof CApi, number>> = {
  lua_checkstack: 53,
  lua_gettop: 56,
  lua_settop: 57,
  lua_insert: 59,
  lua_pushvalue: 61,
  lua_type: 62,
  lua_isnumber: 65,
  lua_tonumber: 67,
  lua_toboolean: 69,
  lua_tolstring: 70,
  lua_pushnil: 74,
  lua_pushnumber: 75,
  lua_pushlstring: 77,
  lua_pushcclosure: 80,
  lua_pushboolean: 81,
  lua_rawget: 86,
  lua_rawgeti: 87,
  lua_createtable: 88,
  lua_getmetatable: 89,
  lua_rawset: 92,
  lua_rawseti: 93,
  lua_call: 96,
  lua_pcall: 97,
  lua_error: 101,
  lua_next: 102,
  lua_enablereadonlytable: 106,
  lua_getstack: 137,
  lua_getinfo: 138,
  luaL_where: 244,
  luaL_checkany: 250,
  luaL_loadbuffer: 264,
};

/** Addresses of the C variables that hold the end of the heap and the main `lua_State`. */
export const HEAP_END_ADDRESS = 28_456;
export const STATE_ADDRESS = 28_472;
/** The function table slot of the module's own `redis.call`, which the binding replaces. */
export const SPARE_TABLE_SLOT = 10;

/** The size of `lua_Debug` and the offsets of its fields. */
export const DEBUG = { bytes: 100, what: 12, source: 16, currentLine: 20 } as const;
export const TYPE = { nil: 0, boolean: 1, number: 3, string: 4, table: 5 } as const;
/** Pseudo-indexes. */
export const GLOBALS = -10_002;
export const FIRST_UPVALUE = -10_003;
