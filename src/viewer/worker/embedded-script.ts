import { byId } from '../ui/dom';

/** Decompresses a text that the page embeds as Base64 gzip. */
export function embeddedText(id: string): Promise<string> {
  const bytes = atob(byId(id).textContent);
  const compressed = new Uint8Array(bytes.length);
  // `Uint8Array.from` with a callback would delay the page by a fifth of a second.
  for (let i = 0; i < bytes.length; i++) compressed[i] = bytes.charCodeAt(i);
  const stream = new Blob([compressed]).stream().pipeThrough(new DecompressionStream('gzip'));
  return new Response(stream).text();
}

/** Returns the URL of an embedded script, for `new Worker`. */
export async function embeddedScriptUrl(id: string): Promise<string> {
  return URL.createObjectURL(new Blob([await embeddedText(id)], { type: 'text/javascript' }));
}
