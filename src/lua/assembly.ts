/**
 * Reads, assembles and patches WebAssembly code. Decodes only the instructions of WebAssembly 1.0
 * and its conversion and bulk memory extensions.
 */

/**
 * Replaces every occurrence of a sequence of instructions. Both sequences are in the text format,
 * except that a load or store is followed by two numbers: its alignment's logarithm and its offset.
 */
export interface Patch {
  /** The indexes of the functions to patch. Each must contain the sequence. */
  readonly functions: readonly number[];
  readonly find: string;
  /** `$&` stands for the sequence that was found. */
  readonly replace: string;
}

const BLOCK = 0x02;
const LOOP = 0x03;
const IF = 0x04;
const BR = 0x0c;
const BR_IF = 0x0d;
const BR_TABLE = 0x0e;
const CALL = 0x10;
const CALL_INDIRECT = 0x11;
const MEMORY_SIZE = 0x3f;
const F32_CONST = 0x43;
const F64_CONST = 0x44;
const EXTENDED = 0xfc;
const MEMORY_COPY = 10;
const MEMORY_FILL = 11;
const VOID = 0x40;
const WITH_ONE_OPERAND = new Set([BLOCK, LOOP, IF, BR, BR_IF, CALL]);

/** The instructions that patches use. Blocks have no result. */
// prettier-ignore
const OPCODES: Readonly<Record<string, readonly number[]>> = {
  block: [BLOCK, VOID], loop: [LOOP, VOID], else: [0x05], end: [0x0b], br: [BR], br_if: [BR_IF],
  call: [CALL], drop: [0x1a], select: [0x1b],
  'local.get': [0x20], 'local.set': [0x21], 'local.tee': [0x22],
  'global.get': [0x23], 'global.set': [0x24],
  'i32.load': [0x28], 'i64.load8_u': [0x31],
  'i32.store': [0x36], 'i64.store': [0x37], 'i64.store8': [0x3c],
  'i32.const': [0x41], 'i64.const': [0x42], 'f64.const': [F64_CONST],
  'i32.eq': [0x46], 'i32.le_u': [0x4d], 'i64.ne': [0x52],
  'f64.ne': [0x62], 'f64.lt': [0x63], 'f64.ge': [0x66],
  'i32.add': [0x6a], 'i32.sub': [0x6b], 'i32.shl': [0x74],
  'i64.add': [0x7c], 'i64.and': [0x83], 'i64.or': [0x84], 'i64.shl': [0x86], 'i64.shr_u': [0x88],
  'f64.trunc': [0x9d], 'i32.wrap_i64': [0xa7],
  'i64.extend_i32_s': [0xac], 'i64.extend_i32_u': [0xad],
  'f64.convert_i32_s': [0xb7], 'f64.convert_i32_u': [0xb8],
  'f64.convert_i64_s': [0xb9], 'f64.convert_i64_u': [0xba],
  'i32.trunc_sat_f64_s': [EXTENDED, 2], 'i32.trunc_sat_f64_u': [EXTENDED, 3],
  'i64.trunc_sat_f64_s': [EXTENDED, 6], 'i64.trunc_sat_f64_u': [EXTENDED, 7],
};

export class Reader {
  at = 0;
  constructor(readonly bytes: Uint8Array) {}

  get isDone(): boolean {
    return this.at >= this.bytes.length;
  }

  /** Reads an unsigned LEB128 number, or skips a signed one. */
  number(): number {
    for (let value = 0, shift = 0; ; shift += 7) {
      const byte = this.bytes[this.at++]!;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
  }

  /** Reads a block that is prefixed with its length. */
  block(): Reader {
    const length = this.number();
    return new Reader(this.bytes.subarray(this.at, (this.at += length)));
  }

  /** Skips the declarations at the start of a function's body. */
  skipLocals(): void {
    for (let locals = 2 * this.number(); locals > 0; locals--) this.number();
  }

  /** Reads an instruction and returns its opcode. */
  instruction(): number {
    const opcode = this.bytes[this.at++]!;
    let operands = 0;
    if (opcode === F32_CONST) this.at += 4;
    else if (opcode === F64_CONST) this.at += 8;
    else if (opcode === BR_TABLE) operands = this.number() + 1;
    else if (opcode === EXTENDED) {
      const extension = this.number();
      operands = extension === MEMORY_COPY ? 2 : Number(extension === MEMORY_FILL);
    } else if (opcode === CALL_INDIRECT || (opcode >= 0x28 && opcode < MEMORY_SIZE)) operands = 2;
    else if (opcode >= 0x20) operands = Number(opcode < F32_CONST);
    else operands = Number(WITH_ONE_OPERAND.has(opcode));
    while (operands-- > 0) this.number();
    return opcode;
  }
}

/** Encodes a number in LEB128. */
export function leb(number: number | string, isSigned = false): number[] {
  const bytes: number[] = [];
  for (let value = BigInt(number); ; value >>= 7n) {
    const isLast = isSigned ? value >= -0x40n && value < 0x40n : value < 0x80n;
    bytes.push(Number(value & 0x7fn) | (isLast ? 0 : 0x80));
    if (isLast) return bytes;
  }
}

function assemble(text: string): number[] {
  const words = text.trim().split(/\s+/);
  return words.flatMap((word, index) => {
    const previous = words[index - 1] ?? '';
    if (previous !== 'f64.const') return OPCODES[word] ?? leb(word, previous.endsWith('.const'));
    const view = new DataView(new ArrayBuffer(8));
    view.setFloat64(0, Number(word), true);
    return [...new Uint8Array(view.buffer)];
  });
}

/** Returns a function's body with the patches applied in order. */
export function applyPatches(original: Reader, patches: readonly Patch[]): Reader {
  return patches.reduce((body, { find, replace }) => {
    const { bytes } = body;
    const sought = assemble(find);
    const replacement = assemble(replace.replace('$&', find));
    const output: number[] = [];
    let copied = 0;
    body.skipLocals();
    while (!body.isDone) {
      if (sought.every((byte, index) => bytes[body.at + index] === byte)) {
        output.push(...bytes.subarray(copied, body.at), ...replacement);
        copied = body.at += sought.length;
      } else body.instruction();
    }
    if (copied === 0) throw new Error(`a patch does not match the module: ${find}`);
    return new Reader(Uint8Array.from([...output, ...bytes.subarray(copied)]));
  }, original);
}
