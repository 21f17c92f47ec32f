import { InputError } from '../../../common/input-error';
import { utf8Text } from '../../../host/base/utf8';
import { InputBuffer } from '../../../node/redis/protocol/input-buffer';

/** Maximum length of an input line. It fits any command with a maximum-size key and value. */
const LINE_BYTES_MAX = 2_097_152;

/**
 * Yields the lines of a stream, buffering only about one line at a time.
 * @throws InputError if a line is too long or is not valid UTF-8
 */
export async function* readLines(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
  const incoming = new InputBuffer();
  let line = 0;
  const textOf = (bytes: Uint8Array) => {
    line++;
    const text = utf8Text(bytes);
    if (text !== undefined) return text;
    throw new InputError(`line ${line}`, 'is not valid UTF-8');
  };
  for await (const chunk of chunks) {
    incoming.push(chunk);
    for (let bytes; (bytes = incoming.takeLine()) !== undefined;) yield textOf(bytes);
    if (incoming.length > LINE_BYTES_MAX) {
      throw new InputError(
        `line ${line + 1}`,
        `the line exceeds the limit of ${LINE_BYTES_MAX} bytes`,
      );
    }
  }
  if (incoming.length > 0) yield textOf(incoming.take(incoming.length)!);
}
