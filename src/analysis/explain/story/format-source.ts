/** Names a line of the user's code in a report. */

import { siteOf } from '../../../common/failure-site';
import type { Source } from './types';

export function formatSource(source: Source | undefined): string {
  return source === undefined ? '' : siteOf([`${source.file}:${source.line}`]);
}

export function withSource(text: string, source: Source | undefined): string {
  return source === undefined ? text : `${text} (${formatSource(source)})`;
}
