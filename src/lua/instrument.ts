/**
 * Rewrites a WebAssembly module so that it traps when it runs out of fuel or stack. Limits inside
 * the module also cover C code, such as pattern matching, and do not depend on the machine's speed.
 */

import { applyPatches, leb, type Patch, Reader } from './assembly';

export interface Instrumentation {
  /** The module's heap ends at this page, because `memory.size` returns it. */
  readonly heapPages: number;
  /** The lowest address that the C stack may reach. */
  readonly stackLimit: number;
  /** Functions to export, by their index. */
  readonly functions: Readonly<Record<string, number>>;
  /** They are applied first, so the limits also cover their code. */
  readonly patches: readonly Patch[];
}

/** Each call also takes this much C stack, which bounds the depth of the native stack. */
const CALL_BYTES = 512;

/** Globals. The module has two, and the first is its stack pointer. The others are added. */
const STACK = 0;
const FUEL = 2;
const LOWEST_STACK = 3;
const LENGTH = 4;
const FLOAT = 5;
/** Scratch globals for patches, of the types f64 and i64. */
export const SCRATCH = { float: FLOAT, integer: 6 };
const IMPORTED_FUNCTIONS = 21;
const GLOBAL_SECTION = 6;
const EXPORT_SECTION = 7;
const CODE_SECTION = 10;
const UNREACHABLE = 0x00;
const LOOP = 0x03;
const IF = 0x04;
const END = 0x0b;
const CALL = 0x10;
const CALL_INDIRECT = 0x11;
const SELECT = 0x1b;
const GET = 0x23;
const SET = 0x24;
const MEMORY_SIZE = 0x3f;
const I32_CONST = 0x41;
const I64_CONST = 0x42;
const F64_CONST = 0x44;
const LESS = 0x48;
const F64_NE = 0x62;
const ADD = 0x6a;
const SUBTRACT = 0x6b;
const SHIFT_RIGHT = 0x76;
const DROP = 0x1a;
const F64_SQRT = 0x9f;
const F64_MUL = 0xa2;
const F64_DIV = 0xa3;
const EXTENDED = 0xfc;
const MEMORY_COPY = 10;
const VOID = 0x40;
const I32 = 0x7f;
const I64 = 0x7e;
const F64 = 0x7c;

class Writer {
  readonly bytes: Uint8Array;
  at = 0;
  constructor(capacity: number) {
    this.bytes = new Uint8Array(capacity);
  }

  write(bytes: ArrayLike<number>): void {
    this.bytes.set(bytes, this.at);
    this.at += bytes.length;
  }

  /** Prefixes what `fill` writes with its length, as a LEB128 number of three bytes. */
  block(fill: () => void): void {
    const start = (this.at += 3);
    fill();
    const length = this.at - start;
    this.bytes.set([length | 0x80, (length >>> 7) | 0x80, length >>> 14], start - 3);
  }
}

function sized(bytes: readonly number[]): number[] {
  return leb(bytes.length).concat(bytes);
}

const name = (text: string) => sized(Array.from(text, (letter) => letter.charCodeAt(0)));
const constant = (value: number) => [I32_CONST, ...leb(value, true)];
const update = (global: number, operation: number, operand: readonly number[]) => {
  return [GET, global, ...operand, operation, SET, global];
};
const ifBelow = (global: number, bound: readonly number[], then: readonly number[]) => {
  return [GET, global, ...bound, LESS, IF, VOID, ...then, END];
};

/** Returns the rewritten module. It also exports the globals `fuel`, `stack` and `lowestStack`. */
export function instrument(binary: Uint8Array, options: Instrumentation): Uint8Array {
  const globals = [I32, I32, I32].map((type) => [type, 1, ...constant(0), END]);
  globals.push([F64, 1, F64_CONST, 0, 0, 0, 0, 0, 0, 0, 0, END], [I64, 1, I64_CONST, 0, END]);
  const exportsOf = (kind: number, indexes: Readonly<Record<string, number>>) =>
    Object.entries(indexes).map(([key, index]) => [...name(key), kind, ...leb(index)]);
  const exported = [
    ...exportsOf(0, options.functions),
    ...exportsOf(3, { fuel: FUEL, stack: STACK, lowestStack: LOWEST_STACK }),
  ];

  const output = new Writer(4 * binary.length);
  output.write(binary.subarray(0, 8));
  for (const module = new Reader(binary.subarray(8)); !module.isDone;) {
    const id = module.number();
    const section = module.block();
    const added = id === GLOBAL_SECTION ? globals : id === EXPORT_SECTION ? exported : [];
    output.write([id]);
    output.block(() => {
      // Each of this module's sections starts with the number of its entries.
      output.write(leb(section.number() + added.length));
      if (id === CODE_SECTION) instrumentCode(section, output, options);
      else output.write(section.bytes.subarray(section.at));
      output.write(added.flat());
    });
  }
  return output.bytes.subarray(0, output.at);
}

function instrumentCode(section: Reader, output: Writer, options: Instrumentation): void {
  const { heapPages, stackLimit } = options;
  const step = [
    ...update(FUEL, SUBTRACT, constant(1)),
    ...ifBelow(FUEL, constant(0), [UNREACHABLE]),
  ];
  const checkStack = ifBelow(
    STACK,
    [GET, LOWEST_STACK],
    [GET, STACK, SET, LOWEST_STACK, ...ifBelow(STACK, constant(stackLimit), [UNREACHABLE])],
  );
  const enter = update(STACK, SUBTRACT, constant(CALL_BYTES));
  const leave = update(STACK, ADD, constant(CALL_BYTES));
  const perSixteenBytes = [GET, LENGTH, ...constant(4), SHIFT_RIGHT];
  const chargeCopy = [SET, LENGTH, ...update(FUEL, SUBTRACT, perSixteenBytes), GET, LENGTH];
  // The sign of a computed NaN depends on the processor, and scripts can print it.
  const negativeNaN = [F64_CONST, 0, 0, 0, 0, 0, 0, 0xf8, 0xff];
  const fixNaN = [SET, FLOAT, ...negativeNaN, GET, FLOAT, GET, FLOAT, GET, FLOAT, F64_NE, SELECT];
  // These take up to a hundred cycles if an operand is subnormal.
  const multiply = [...fixNaN, ...update(FUEL, SUBTRACT, constant(8))];

  const rewrite = (body: Reader) => {
    let copied = 0;
    const insert = (at: number, code: readonly number[]) => {
      output.write(body.bytes.subarray(copied, at));
      output.write(code);
      copied = at;
    };
    body.skipLocals();
    insert(body.at, [...step, ...checkStack]);
    while (!body.isDone) {
      const start = body.at;
      const opcode = body.instruction();
      if (opcode === CALL || opcode === CALL_INDIRECT) {
        insert(start, enter);
        insert(body.at, leave);
      } else if (opcode === LOOP) insert(body.at, step);
      else if (opcode === F64_MUL || opcode === F64_DIV) insert(body.at, multiply);
      else if (opcode >= F64_SQRT && opcode < F64_MUL) insert(body.at, fixNaN);
      else if (opcode === MEMORY_SIZE) insert(body.at, [DROP, ...constant(heapPages)]);
      else if (opcode === EXTENDED && body.bytes[start + 1]! >= MEMORY_COPY)
        insert(start, chargeCopy);
    }
    insert(body.at, []);
  };
  for (let index = IMPORTED_FUNCTIONS; !section.isDone; index++) {
    const patches = options.patches.filter(({ functions }) => functions.includes(index));
    output.block(() => {
      rewrite(applyPatches(section.block(), patches));
    });
  }
}

/** Returns a module that exports its import `host.call`, so that a table can hold the function. */
export function forwardingModule(): Uint8Array {
  const types = [1, ...sized([1, 0x60, 1, I32, 1, I32])];
  const imports = [2, ...sized([1, ...name('host'), ...name('call'), 0, 0])];
  const exported = [EXPORT_SECTION, ...sized([1, ...name('call'), 0, 0])];
  return Uint8Array.from([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, ...types, ...imports, ...exported]);
}
