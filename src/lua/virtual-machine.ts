/** An instance of the metered Lua module, whose memory returns to a snapshot after each script. */

import {
  type CApi,
  DEBUG,
  FIRST_UPVALUE,
  FUNCTION_INDEXES,
  HEAP_END_ADDRESS,
  SPARE_TABLE_SLOT,
  type State,
  STATE_ADDRESS,
} from './c-api';
import { forwardingModule, instrument } from './instrument';
import { COST, LimitError, MEMORY_BYTES, STACK_BYTES, STEPS_MAX } from './limits';
import { PATCHES } from './patches';

/** TypeScript declares this global only together with the DOM. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: unknown };
};

interface Exports extends CApi, Record<'fuel' | 'stack' | 'lowestStack', { value: number }> {
  readonly memory: { readonly buffer: ArrayBuffer };
  readonly __indirect_function_table: {
    get(slot: number): (a: number, b: number) => void;
    set(slot: number, entry: unknown): void;
  };
  __wasm_call_ctors(): void;
  set_compat(flags: number): void;
  set_limits(instructions: number, replyBytes: number, argumentBytes: number): void;
  init(): number;
  alloc(bytes: number): number;
  free_mem(address: number): void;
  setThrew(threw: number, value: number): void;
}

/** A Lua function in TypeScript. As in C, it pushes its results and returns their number. */
export type HostFunction = (L: State) => number;

/** The stack is at the end of the memory, and grows down toward the heap. */
const HEAP_BYTES = MEMORY_BYTES - STACK_BYTES;
/** A function allocates its frame after the stack is checked. No frame is larger than this. */
const FRAME_BYTES_MAX = 10_240;
const STACK_LIMIT = HEAP_BYTES + FRAME_BYTES_MAX;
const PAGE_BYTES = 65_536;
/** Emscripten implements `longjmp`, and thus Lua errors, by throwing through JavaScript. */
const LONG_JUMP = new Error('longjmp');

export class VirtualMachine {
  readonly api: CApi;
  readonly main: State;
  private readonly exports: Exports;
  private readonly bytes: Uint8Array;
  private readonly words: Int32Array;
  private readonly functions: HostFunction[] = [];
  /** Space for the output parameters of the C API. */
  private readonly scratch: number;
  private snapshot = new Uint8Array();

  constructor(binary: Uint8Array) {
    const metered = instrument(binary, {
      heapPages: HEAP_BYTES / PAGE_BYTES,
      stackLimit: STACK_LIMIT,
      functions: FUNCTION_INDEXES,
      patches: PATCHES,
    });
    const imports = this.imports();
    const exports = instantiate(metered, { env: imports, wasi_snapshot_preview1: imports });
    this.api = this.exports = exports as Exports;
    this.bytes = new Uint8Array(this.exports.memory.buffer);
    this.words = new Int32Array(this.exports.memory.buffer);

    const call: HostFunction = (L) => {
      this.charge(COST.hostFunction);
      return this.functions[this.api.lua_tonumber(L, FIRST_UPVALUE)]!(L);
    };
    const forwarder = instantiate(forwardingModule(), { host: { call } }) as { call: unknown };
    this.exports.__indirect_function_table.set(SPARE_TABLE_SLOT, forwarder.call);

    this.resetLimits();
    this.exports.__wasm_call_ctors();
    // Selects the libraries of Redis 7.0, and puts the module's own budget out of reach.
    this.exports.set_compat(0);
    this.exports.set_limits(0x7fffffff, 0, 0);
    this.exports.init();
    this.main = this.word(STATE_ADDRESS);
    this.scratch = this.exports.alloc(DEBUG.bytes);
  }

  /** Makes the current state the one in which every `isolate` call starts. */
  takeSnapshot(): void {
    this.snapshot = this.bytes.slice(0, this.word(HEAP_END_ADDRESS));
    this.restore();
  }

  /** Calls a function that uses the machine, and then erases every trace of the call. */
  isolate<T>(use: () => T): T | LimitError {
    try {
      return use();
    } catch (error) {
      if (error instanceof LimitError) return error;
      if (this.exports.fuel.value < 0) return new LimitError('steps');
      // The native stack overflows first only if the thread's stack is unusually small.
      const isTooDeep = this.exports.lowestStack.value < STACK_LIMIT || error instanceof RangeError;
      return new LimitError(isTooDeep ? 'stack' : 'fault');
    } finally {
      this.restore();
    }
  }

  /** Counts work that is done outside the module. */
  charge(steps: number): void {
    const left = this.exports.fuel.value - steps;
    if (left < 0) throw new LimitError('steps');
    this.exports.fuel.value = left;
  }

  /** Call it only before `takeSnapshot`. */
  pushFunction(L: State, body: HostFunction): void {
    this.api.lua_pushnumber(L, this.functions.push(body) - 1);
    this.api.lua_pushcclosure(L, SPARE_TABLE_SLOT, 1);
  }

  pushString(L: State, text: string): void {
    const address = this.allocate(text);
    this.api.lua_pushlstring(L, address, text.length);
    this.exports.free_mem(address);
  }

  /** Returns a string or number on the stack as a string, and any other value as an empty one. */
  toString(L: State, index: number): string {
    const address = this.api.lua_tolstring(L, index, this.scratch);
    return this.read(address, this.word(this.scratch));
  }

  /** Pushes a field of a table (by default, the top value), ignoring metamethods. Returns its type. */
  getField(L: State, name: string, table = -2): number {
    this.pushString(L, name);
    this.api.lua_rawget(L, table);
    return this.api.lua_type(L, -1);
  }

  /** Pops a value, and stores it in a table (by default, the one below it). */
  setField(L: State, name: string, table = -3): void {
    this.pushString(L, name);
    this.api.lua_insert(L, -2);
    this.api.lua_rawset(L, table);
  }

  pop(L: State): void {
    this.api.lua_settop(L, -2);
  }

  /** Pushes the compiled chunk and returns true, or pushes an error message and returns false. */
  compile(source: string, name: string): boolean {
    const code = this.allocate(source);
    const title = this.allocate(name);
    return this.api.luaL_loadbuffer(this.main, code, source.length, title) === 0;
  }

  /** Describes a function on the call stack. Level 0 is the running function. */
  frame(L: State, level: number): { isLua: boolean; source: string; line: number } | undefined {
    if (this.api.lua_getstack(L, level, this.scratch) === 0) return undefined;
    this.api.lua_getinfo(L, this.allocate('Sl'), this.scratch);
    const text = (field: number) => {
      const address = this.word(this.scratch + field);
      return this.read(address, this.bytes.indexOf(0, address) - address);
    };
    const line = this.word(this.scratch + DEBUG.currentLine);
    return { isLua: text(DEBUG.what) !== 'C', source: text(DEBUG.source), line };
  }

  private word(address: number): number {
    return this.words[address >>> 2]!;
  }

  private allocate(text: string): number {
    this.charge(text.length * COST.byte);
    const address = this.exports.alloc(text.length + 1);
    for (let i = 0; i < text.length; i++) this.bytes[address + i] = text.charCodeAt(i);
    this.bytes[address + text.length] = 0;
    return address;
  }

  private read(address: number, length: number): string {
    this.charge((length >>> 0) * COST.byte);
    let text = '';
    for (let at = address, end = address + length; at < end; at += 4096) {
      const chunk = this.bytes.subarray(at, Math.min(end, at + 4096));
      text += Reflect.apply(String.fromCharCode, undefined, chunk) as string;
    }
    return text;
  }

  /** The heap never shrinks, so its end and the lowest stack address bound what was written. */
  private restore(): void {
    this.bytes.fill(0, this.snapshot.length, this.word(HEAP_END_ADDRESS));
    this.bytes.fill(0, this.exports.lowestStack.value - FRAME_BYTES_MAX, MEMORY_BYTES);
    this.bytes.set(this.snapshot);
    this.resetLimits();
  }

  private resetLimits(): void {
    this.exports.stack.value = this.exports.lowestStack.value = MEMORY_BYTES;
    this.exports.fuel.value = STEPS_MAX;
  }

  /** Everything that the module can reach. Its file, clock and process calls all end the script. */
  private imports(): object {
    const provided: Readonly<Record<string, unknown>> = {
      invoke_vii: (slot: number, a: number, b: number) => {
        const stack = this.exports.stack.value;
        this.charge(COST.hostFunction);
        try {
          this.exports.__indirect_function_table.get(slot)(a, b);
        } catch (error) {
          if (error !== LONG_JUMP) throw error;
          this.charge((stack - this.exports.stack.value) * COST.unwoundStackByte);
          this.exports.stack.value = stack;
          this.exports.setThrew(1, 0);
        }
      },
      _emscripten_throw_longjmp: () => {
        this.charge(COST.error);
        throw LONG_JUMP;
      },
      emscripten_resize_heap: () => {
        throw new LimitError('memory');
      },
      // Returns an empty list of extra fields for the module's own `redis` table.
      host_redis_props: (result: number) => this.bytes.fill(0, result, result + 8),
    };
    const forbidden = () => {
      throw new LimitError('fault');
    };
    return new Proxy({}, { get: (_, name: string) => provided[name] ?? forbidden });
  }
}

function instantiate(binary: Uint8Array, imports: object): unknown {
  return new WebAssembly.Instance(new WebAssembly.Module(binary), imports).exports;
}
