/** Converts between RESP replies and Lua values, by the rules of Redis 7. */

import { GLOBALS, type State, TYPE } from './c-api';
import { COST, LimitError, REPLY_BYTES_MAX, REPLY_DEPTH_MAX } from './limits';
import type { VirtualMachine } from './virtual-machine';

/** The stack slots that one level of nesting needs. */
const SLOTS = 8;
/** 2^63. Redis converts numbers outside the range of a 64-bit integer to its negation. */
const INTEGER_BOUND = 9_223_372_036_854_775_808;

/** Redis reads statuses and errors as C strings. */
export function untilNul(text: string): string {
  return text.split('\0', 1)[0]!;
}

function oneLine(text: string): string {
  return text.replace(/[\r\n]/g, ' ');
}

/** Removes line breaks from the end. A regular expression would take quadratic time. */
function trimEnd(text: string): string {
  let end = text.length;
  while (text[end - 1] === '\r' || text[end - 1] === '\n') end--;
  return text.slice(0, end);
}

export function errorReply(text: string): string {
  if (text.length > REPLY_BYTES_MAX) throw new LimitError('replyBytes');
  return `-${oneLine(trimEnd(text))}\r\n`;
}

/** Formats the number at an absolute stack index with all its digits, unlike Lua's `tostring`. */
export function formatNumber(vm: VirtualMachine, L: State, index: number): string {
  const value = vm.api.lua_tonumber(L, index);
  if (Number.isSafeInteger(value) && value !== 0) return String(value);
  vm.getField(L, 'string', GLOBALS);
  vm.getField(L, 'format');
  vm.pushString(L, '%.17g');
  // JavaScript would not preserve the sign of a NaN.
  vm.api.lua_pushvalue(L, index);
  vm.api.lua_call(L, 2, 1);
  const text = vm.toString(L, -1);
  vm.api.lua_settop(L, -3);
  return text;
}

/** Pushes a table with one string field. */
export function pushRecord(vm: VirtualMachine, L: State, field: string, text: string): void {
  vm.api.lua_createtable(L, 0, 0);
  vm.pushString(L, text);
  vm.setField(L, field);
}

/** Pushes an error table. The first of several words is the error code; a lone word gets `ERR`. */
export function pushError(vm: VirtualMachine, L: State, text: string): void {
  const space = text.indexOf(' ');
  const message = trimEnd(text.slice(space + 1)).replace(/^[\r\n]+/, '');
  pushRecord(vm, L, 'err', `${space < 0 ? 'ERR' : text.slice(0, space)} ${message}`);
}

/** Pushes the reply that starts at `start`, and returns the position after it. */
export function pushReply(vm: VirtualMachine, L: State, reply: string, start = 0): number {
  const { api } = vm;
  api.lua_checkstack(L, SLOTS);
  const type = reply[start];
  let at = reply.indexOf('\r\n', start) + 2;
  const line = reply.slice(start + 1, at - 2);
  const number = Number(line);
  if (type === '+') pushRecord(vm, L, 'ok', line);
  else if (type === '-') {
    pushError(vm, L, line);
    api.lua_pushboolean(L, 1);
    vm.setField(L, 'ignore_error_stats_update');
  } else if (type === ':') api.lua_pushnumber(L, number);
  else if (type === '_') api.lua_pushnil(L);
  else if (number < 0) api.lua_pushboolean(L, 0);
  else if (type === '$') {
    vm.pushString(L, reply.slice(at, at + number));
    at += number + 2;
  } else if (type === '*') {
    api.lua_createtable(L, 0, 0);
    for (let i = 1; i <= number; i++) {
      at = pushReply(vm, L, reply, at);
      api.lua_rawseti(L, -2, i);
    }
  } else throw new Error(`a command of a script returned the RESP type ${type!}`);
  return at;
}

/** Encodes the value that a script returned. */
export class ReplyEncoder {
  private readonly L: State;
  private bytes = 0;

  /**
   * @param protocol the client's RESP version
   * @param hasBooleans whether the script called `redis.setresp(3)`
   */
  constructor(
    private readonly vm: VirtualMachine,
    private readonly protocol: 2 | 3,
    private readonly hasBooleans: boolean,
  ) {
    this.L = vm.main;
  }

  /** Encodes the value at an absolute stack index, and pops everything above it. */
  encode(index: number, depth = 0): string {
    const { vm, L } = this;
    if (depth > REPLY_DEPTH_MAX) throw new LimitError('replyDepth');
    vm.api.lua_checkstack(L, SLOTS);
    const type = vm.api.lua_type(L, index);
    if (type === TYPE.string) return this.bulk('$', vm.toString(L, index));
    if (type === TYPE.number) {
      const value = Math.trunc(vm.api.lua_tonumber(L, index));
      return this.line(`:${BigInt(Math.abs(value) < INTEGER_BOUND ? value : -INTEGER_BOUND)}`);
    }
    if (type === TYPE.table) {
      const reply = this.table(index, depth + 1);
      vm.api.lua_settop(L, index);
      return reply;
    }
    const isTrue = type === TYPE.boolean && vm.api.lua_toboolean(L, index) !== 0;
    if (type === TYPE.boolean && this.hasBooleans)
      return this.line(this.protocol === 3 ? `#${isTrue ? 't' : 'f'}` : `:${Number(isTrue)}`);
    return this.line(isTrue ? ':1' : this.protocol === 3 ? '_' : '$-1');
  }

  private table(index: number, depth: number): string {
    const { vm, L } = this;
    const isResp3 = this.protocol === 3;
    const has = (field: string, type: number, table = index) => {
      vm.charge(COST.hostFunction / 4);
      vm.api.lua_settop(L, table);
      return vm.getField(L, field) === type;
    };
    const text = () => vm.toString(L, -1);
    const scalar = (type: string, value: string) =>
      isResp3 ? this.line(type + value) : this.bulk('$', value);

    if (has('err', TYPE.string)) return this.count(errorReply(untilNul(text())));
    if (has('ok', TYPE.string)) return this.line(`+${oneLine(untilNul(text()))}`);
    if (has('double', TYPE.number)) return scalar(',', formatNumber(vm, L, index + 1));
    if (has('big_number', TYPE.string)) return scalar('(', oneLine(text()));
    if (has('verbatim_string', TYPE.table) && has('format', TYPE.string, index + 1)) {
      const format = untilNul(text()).slice(0, 3).padEnd(3);
      if (has('string', TYPE.string, index + 1))
        return isResp3 ? this.bulk('=', `${format}:${text()}`) : this.bulk('$', text());
    }

    const items: string[] = [];
    const isMap = has('map', TYPE.table);
    if (isMap || has('set', TYPE.table)) {
      vm.api.lua_pushnil(L);
      while (vm.api.lua_next(L, index + 1) !== 0) {
        const value = isMap ? this.encode(index + 3, depth) : '';
        vm.pop(L);
        items.push(this.encode(index + 2, depth) + value);
      }
      const header = isResp3
        ? `${isMap ? '%' : '~'}${items.length}`
        : `*${items.length * (isMap ? 2 : 1)}`;
      return this.line(header) + items.join('');
    }
    for (;;) {
      vm.api.lua_settop(L, index);
      vm.api.lua_rawgeti(L, index, items.length + 1);
      if (vm.api.lua_type(L, -1) === TYPE.nil) break;
      items.push(this.encode(index + 1, depth));
    }
    return this.line(`*${items.length}`) + items.join('');
  }

  private bulk(type: string, text: string): string {
    return this.line(`${type}${text.length}\r\n${text}`);
  }

  private line(text: string): string {
    return this.count(`${text}\r\n`);
  }

  private count(encoded: string): string {
    this.bytes += encoded.length;
    if (this.bytes > REPLY_BYTES_MAX) throw new LimitError('replyBytes');
    return encoded;
  }
}
