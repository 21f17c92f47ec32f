/** Names a line of the user's code in a report. */

import type { Source } from './types';

export function formatSource(source: Source | undefined): string {
  if (source === undefined) return '';
  // Many directories have a file with such a name.
  const [, file] = /([^/\\.]+[/\\]index\.\w+|[^/\\]*)$/.exec(source.file)!;
  return `${file!}:${source.line}`;
}

export function withSource(text: string, source: Source | undefined): string {
  return source === undefined ? text : `${text} (${formatSource(source)})`;
}
