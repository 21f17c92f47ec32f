/** The limits of one script. They are constants, so that every node reaches the same verdict. */

/** A step is one loop iteration or function call of the interpreter's C code. */
export const STEPS_MAX = 10_000_000;
/** The memory that the engine uses, including its stack. */
export const MEMORY_BYTES = 32 << 20;
export const STACK_BYTES = 1 << 20;
export const REPLY_BYTES_MAX = 1 << 20;
export const REPLY_DEPTH_MAX = 100;

/** What work outside the WebAssembly module costs, in steps of about the same duration. */
export const COST = {
  byte: 1,
  hashedByte: 6,
  hostFunction: 200,
  error: 2000,
  unwoundStackByte: 0.25,
  command: 6000,
};

const DESCRIPTIONS = {
  steps: `exceeded the limit of ${STEPS_MAX / 1e6} million steps; make it do less work`,
  memory: `exceeded the memory limit of ${MEMORY_BYTES >> 20} MiB; make it build less data`,
  stack: 'exceeded the stack limit; use shorter patterns or less nested data',
  replyBytes: `returned more than ${REPLY_BYTES_MAX >> 20} MiB; return less data`,
  replyDepth: `returned tables nested over ${REPLY_DEPTH_MAX} deep; check them for cycles`,
  fault: 'crashed the Lua engine; check the arguments of its library calls',
};

/** Ends a script. Lua's `pcall` cannot catch it. */
export class LimitError extends Error {
  constructor(limit: keyof typeof DESCRIPTIONS) {
    super(`Script aborted without effect: it ${DESCRIPTIONS[limit]}`);
  }
}
