/** Handles the user's compiled files whose source maps name files that are not on the disk. */

import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { loadTraceMapping } from './source-map';

const MAP_COMMENT = /\/\/# sourceMappingURL=(\S+)\s*$/;

/**
 * Returns the absent sources that the maps embed. A file without any readable source is its own
 * source, so `unmapped` has its text without the comment that names the map. `maps` has the files
 * that the embedded sources come from.
 */
export function absentSources(files: readonly string[], base: string) {
  const embedded: Record<string, string> = {};
  const unmapped: Record<string, string> = {};
  const maps = new Set<string>();
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    const [, url] = MAP_COMMENT.exec(text) ?? [];
    const sources = url === undefined ? [] : sourcesOf(url, file, base);
    const absent = sources.filter(({ path }) => !existsSync(path));
    for (const { path, content, map } of absent) {
      if (!content) continue;
      embedded[path] = content;
      maps.add(map);
    }
    if (absent.length > 0 && absent.filter(({ content }) => !content).length === sources.length)
      unmapped[file] = text.replace(MAP_COMMENT, '');
  }
  return { embedded, unmapped, maps };
}

function sourcesOf(link: string, file: string, base: string) {
  try {
    const [, inline] = /^data:.*?;base64,(.*)/.exec(link) ?? [];
    const url = new URL(inline === undefined ? link : '', pathToFileURL(file));
    const json = inline === undefined ? readFileSync(url) : Buffer.from(inline, 'base64');
    const map = new (loadTraceMapping().AnyMap)(json.toString(), url.href);
    return map.resolvedSources.map((source, i) => ({
      path: source.startsWith('file:')
        ? fileURLToPath(source)
        : resolve(base, decodeURIComponent(source)),
      content: map.sourcesContent?.[i],
      map: fileURLToPath(url),
    }));
  } catch {
    // The bundler also ignores a map that is missing or invalid.
    return [];
  }
}
