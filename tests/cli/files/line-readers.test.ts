/** Every reader of lines gets the same text however a pipe or a file system divides the bytes. */

import fs from 'node:fs';
import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { TextScanner } from '../../../src/cli/commands/dump/text-scanner';
import { readLines } from '../../../src/cli/commands/kv/read-lines';
import { FileLineReader } from '../../../src/cli/files/saved-run-file';
import { chunkSizes, inChunks } from '../../support/split-bytes';

const line = fc.string({
  unit: fc.constantFrom('a', ' ', 'é', '古', '🦆'),
  maxLength: 40,
  size: 'max',
});
const lines = fc.array(line).map((all) => [...all, 'last']);
const newline = fc.constantFrom('\n', '\r\n');

/** Returns a function that fills a buffer with the next chunk, as a short read does. */
function shortReads(bytes: Buffer, sizes: readonly number[]) {
  const chunks = inChunks(bytes, sizes);
  return (into: Buffer) => chunks.shift()?.copy(into) ?? 0;
}

afterEach(() => jest.restoreAllMocks());

test('the commands of kv', () =>
  fc.assert(
    fc.property(lines, newline, fc.boolean(), chunkSizes, async (all, end, isEnded, sizes) => {
      const chunks = inChunks(Buffer.from(all.join(end) + (isEnded ? end : '')), sizes);
      expect(await Readable.from(readLines(Readable.from(chunks))).toArray()).toEqual(all);
    }),
  ));

test('the text of a dump, with its line numbers', async () => {
  await fc.assert(
    fc.property(lines, fc.constantFrom('', '\ufeff'), chunkSizes, (all, mark, sizes) => {
      const scanner = new TextScanner(shortReads(Buffer.from(mark + all.join('\n')), sizes));
      const found = [];
      while (scanner.peek() !== undefined) found.push([scanner.line, scanner.takeUntil()]);
      expect(found).toEqual(
        all.map((text, i) => [i + 1, text.trimStart()]).filter(([, text]) => text !== ''),
      );
    }),
  );
});

test('the events of a saved run', async () => {
  const encodings = fc.constantFrom('utf8', 'utf16le');
  await fc.assert(
    fc.property(lines, newline, encodings, chunkSizes, (all, end, encoding, sizes) => {
      // The first read of a regular file includes the whole byte-order mark.
      const read = shortReads(Buffer.from(`\ufeff${all.join(end)}`, encoding), [3, ...sizes]);
      const reader = new FileLineReader(__filename);
      const spy = jest.spyOn(fs, 'readSync').mockImplementation((_, into) => read(into as Buffer));
      const found = [...all.map(() => reader.next()), reader.next()];
      spy.mockRestore();
      reader.close();
      expect(found).toEqual([...all, undefined]);
    }),
  );
});
