import * as fc from 'fast-check';
import { BLOCK_BYTES, FileContent } from '../../src/simulation/file-content';

const SIZE_MAX = 6 * BLOCK_BYTES;
const position = fc.oneof(
  fc.nat(3 * BLOCK_BYTES),
  fc
    .tuple(fc.nat(3), fc.nat(2))
    .map(([blocks, bytes]) => Math.max(0, blocks * BLOCK_BYTES + bytes - 1)),
);

/** Runs of `run` equal bytes. */
function runs(length: number, run: number): Uint8Array {
  const bytes = new Uint8Array(length);
  for (let i = 0; i < length; i++) bytes[i] = 1 + (Math.floor(i / run) % 251);
  return bytes;
}

function read(content: FileContent, offset: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  content.read(offset, bytes);
  return bytes;
}

test('any writes and truncations leave the same bytes as in one buffer', async () => {
  const write = fc.tuple(position, position, fc.constantFrom(1, 8, 13, 1_000, SIZE_MAX));
  const property = fc.property(fc.array(fc.oneof(position, write)), position, (changes, from) => {
    const content = new FileContent();
    const plain = Buffer.alloc(SIZE_MAX + 2);
    for (const change of changes) {
      if (typeof change === 'number') {
        content.resize(change);
        plain.fill(0, change);
        continue;
      }
      const [at, length, run] = change;
      const bytes = runs(length, run);
      content.resize(Math.max(content.size, at + length));
      content.write(at, bytes);
      plain.set(bytes, at);
    }
    return read(content, from, plain.length - from).equals(plain.subarray(from));
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

test('a file of long runs takes a tenth of its size', () => {
  const content = new FileContent();
  const entry = runs(1_000, 990);
  for (let at = 0; at < 1e6; at += entry.length) {
    content.resize(at + entry.length);
    content.write(at, entry);
  }
  expect(content.heldBytes).toBeLessThan(1e5);
});
