/** Encodes a scenario and a seed in the URL fragment, which browsers do not send to servers. */

import type { Draft } from './draft';
import type { ExampleMenu } from './example-menu';

/** Maximum link length. Mail and chat programs truncate longer URLs. */
const LINK_MAX = 30_000;
/** Maximum decompressed size, equal to the size limit of a scenario file. */
const TEXT_MAX = 1_048_576;
const SEED_MAX = 200;

/**
 * Encodes a scenario and its seed as a URL fragment.
 * @param examples the bundled examples; an unmodified one is encoded by its file name alone
 * @returns the fragment without `#`, or undefined if the text is too long for a link
 */
export async function encodeLink(
  { file, seed, text }: Draft,
  examples: ExampleMenu,
): Promise<string | undefined> {
  const parts = new URLSearchParams({ file, seed });
  if (text !== examples.textOf(file)) parts.set('text', await compress(text));
  const link = String(parts);
  return link.length > LINK_MAX ? undefined : link;
}

/**
 * Decodes a scenario and its seed from a URL fragment.
 * @param link the URL fragment without `#`
 * @throws Error with a user-facing reason if the link is invalid
 */
export async function decodeLink(link: string, examples: ExampleMenu): Promise<Draft> {
  if (link === '') return examples.first;
  const parts = new URLSearchParams(link);
  const file = parts.get('file') ?? '';
  const seed = (parts.get('seed') ?? '1').slice(0, SEED_MAX);
  const text = parts.get('text');
  if (text !== null) return { file, seed, text: await decompress(text) };
  const known = examples.textOf(file);
  if (known === undefined) throw new Error('it refers to an unknown example scenario');
  return { file, seed, text: known };
}

/** Returns a link that opens at a time such as `35s`. */
export function withTime(link: string, time: string): string {
  return `${link}&${String(new URLSearchParams({ at: time }))}`;
}

export function timeIn(link: string): string | undefined {
  return new URLSearchParams(link).get('at') ?? undefined;
}

async function compress(text: string): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream('deflate-raw'));
  const bytes = await new Response(stream).bytes();
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
}

async function decompress(link: string): Promise<string> {
  try {
    const bytes = Uint8Array.fromBase64(link, { alphabet: 'base64url' });
    const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate-raw'));
    return await textOf(stream);
  } catch (error) {
    throw new Error('it is truncated or is not a playground link', { cause: error });
  }
}

/** Reads at most `TEXT_MAX` characters, because a short link can decompress to a huge text. */
async function textOf(stream: ReadableStream<Uint8Array>): Promise<string> {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  const reader = stream.getReader();
  let text = '';
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return text + decoder.decode();
    text += decoder.decode(value, { stream: true });
    if (text.length > TEXT_MAX) throw new Error('too long');
  }
}
