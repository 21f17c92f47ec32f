import { byId } from '../ui/dom';

/** Decompresses a script that the page embeds as Base64 gzip, and returns a URL for `new Worker`. */
export async function embeddedScriptUrl(id: string): Promise<string> {
  const compressed = Uint8Array.from(atob(byId(id).textContent), (byte) => byte.charCodeAt(0));
  const stream = new Blob([compressed]).stream().pipeThrough(new DecompressionStream('gzip'));
  const script = await new Response(stream).arrayBuffer();
  return URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
}
