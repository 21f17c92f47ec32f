/** Names a line of the user's code in a report. */

import type { Source } from '../model/story';

const PACKAGES = 'node_modules/';

export const isInPackage = ({ file }: Source): boolean => file.startsWith(PACKAGES);

export function formatSource(source: Source | undefined): string {
  if (source === undefined) return '';
  if (isInPackage(source)) return `${source.file.slice(PACKAGES.length)}:${source.line}`;
  // Many directories have a file with such a name.
  const [, file] = /([^/\\.]+[/\\]index\.\w+|[^/\\]*)$/.exec(source.file)!;
  return `${file!}:${source.line}`;
}

export function withSource(text: string, source: Source | undefined): string {
  return source === undefined ? text : `${text} (${formatSource(source)})`;
}
