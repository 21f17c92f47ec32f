/** Shows the user's source around a line. */

import type { SourceSite } from '../../runtime/process-types';
import { element, reveal } from '../ui/dom';
import type { ViewerRun } from '../worker/protocol';

/** Longer lines are cut, because the source may be minified. */
const LINE_MAX = 400;
const PANE_CONTEXT_LINES = 300;

/**
 * @param site with line 0, no line is marked
 * @param context the number of lines to show on each side
 * @param suspects more lines to mark
 * @returns no elements if the page does not contain the file
 */
export function drawSource(
  run: ViewerRun,
  site: SourceSite,
  context: number,
  suspects: readonly SourceSite[] = [],
): HTMLElement[] {
  const { file, line } = site;
  const source = findSource(run, file);
  if (source === undefined) return [];
  const first = Math.max(1, line - context);
  const lines = source.trimEnd().split(/\r?\n/);
  const items = lines
    .slice(first - 1, line + context)
    .map((text, i) => element('li', first + i === line ? 'current' : '', text.slice(0, LINE_MAX)));
  for (const each of suspects)
    if (each.file === file) items[each.line - first]?.classList.add('suspect');
  const list = element('ol', 'source', ...items);
  list.start = first;
  return [element('h3', 'site', nameOfSite(site)), list];
}

/** Fills a pane with a file, scrolled to a line. */
export function showSource(
  pane: HTMLElement,
  run: ViewerRun,
  site: SourceSite | undefined,
  suspects?: readonly SourceSite[],
): void {
  const lines = site ? drawSource(run, site, PANE_CONTEXT_LINES, suspects) : [];
  const hint = element('p', 'muted', 'The page has no source for this step.');
  pane.replaceChildren(...(lines.length > 0 ? lines : [hint]));
  reveal(pane.querySelector('.current'), pane.lastElementChild!);
}

export function nameOfSite({ file, line }: SourceSite): string {
  return `${file.replace(/.*[/\\]/, '')}${line > 0 ? `:${line}` : ''}`;
}

/** A stack frame has an absolute path, and a compiled program has relative ones. */
function findSource(run: ViewerRun, file: string): string | undefined {
  const compiled = [...(run.programs ?? []), ...Object.values(run.modules ?? {})];
  const files = compiled.flatMap((each) =>
    each !== undefined && 'runtime' in each ? Object.entries(each.sources) : [],
  );
  files.push(...Object.entries(run.sources ?? {}));
  const isAlike = (path: string) => path.endsWith(`/${file}`) || file.endsWith(`/${path}`);
  return (files.find(([path]) => path === file) ?? files.find(([path]) => isAlike(path)))?.[1];
}
