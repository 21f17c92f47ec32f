import { byId } from '../ui/dom';

/** Decompresses a text that the page embeds as Base64 gzip. */
export function embeddedText(id: string): Promise<string> {
  const compressed = Uint8Array.fromBase64(byId(id).textContent);
  const stream = new Blob([compressed]).stream().pipeThrough(new DecompressionStream('gzip'));
  return new Response(stream).text();
}

/** Returns the URL of an embedded script, for `new Worker`. */
export async function embeddedScriptUrl(id: string): Promise<string> {
  return URL.createObjectURL(new Blob([await embeddedText(id)], { type: 'text/javascript' }));
}
