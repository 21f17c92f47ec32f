/** Prepares the viewer for a run that ends with an exception or never ends. */

import { existsSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { escapeControlCharacters } from '../../common/input-error';
import { HANDLER_KINDS } from '../../experiment/last-handled';
import type { EventView } from '../../node/base/events';
import type { ViewerRun } from '../../page/worker/protocol';
import { endingAt } from '../../search/shrink/times';
import { printProse } from '../terminal/terminal';
import { isHang } from './advance';
import { driveRun, type SeededScenario } from './drive-run';
import { UserCodeError } from './user-code-error';

/** Number of lines shown before and after the line that threw. */
const CONTEXT_LINES = 2;
const LINE_MAX = 200;

/** Runs the scenario here, where source maps and a time limit apply, to find how it ends. */
export async function withException({ scenario, seed }: SeededScenario): Promise<ViewerRun> {
  const end: { tick: number; error?: Error } = { tick: 0 };
  const on = ({ time }: EventView) => (end.tick = time);
  await driveRun({ scenario, seed }, [{ kinds: HANDLER_KINDS, on }], undefined, (error) => {
    end.error = error;
  });
  const { tick, error } = end;
  if (error === undefined) return { scenario, seed };
  if (isHang(error)) {
    if (tick === 0) throw error;
    printProse(`The run hangs at tick ${tick}, so the viewer ends just before it.`);
    return { scenario: endingAt(scenario, tick), seed };
  }
  const line = escapeControlCharacters(error.message.split('\n')[0]!);
  printProse(`The run stops with an exception: ${line}`);
  if (!(error instanceof UserCodeError)) return { scenario, seed, exception: { message: line } };
  const message = escapeControlCharacters(error.problem);
  return { scenario, seed, exception: { message, source: sourceAt(error.frame) } };
}

/** Returns the numbered lines around the location of a stack frame. */
function sourceAt(frame = ''): string | undefined {
  const [, location, number] = /^at (?:.*? \()?(.+):(\d+):\d+\)?$/.exec(frame) ?? [];
  const path = location?.startsWith('file:') === true ? fileURLToPath(location) : location;
  if (path === undefined || !existsSync(path)) return undefined;
  const thrownAt = Number(number);
  const first = Math.max(1, thrownAt - CONTEXT_LINES);
  const lines = readFileSync(path, 'utf8')
    .split(/\r?\n/)
    .slice(first - 1, thrownAt + CONTEXT_LINES);
  const indent = Math.min(...lines.map((text) => text.search(/\S/)).filter((at) => at >= 0));
  const numbered = lines.map((text, i) => {
    const marker = first + i === thrownAt ? '>' : ' ';
    return `${marker} ${String(first + i).padStart(3)}  ${text.slice(indent, LINE_MAX)}`;
  });
  return [`${basename(path)}:${thrownAt}`, ...numbered].join('\n');
}
