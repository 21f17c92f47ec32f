/** Tells the viewer how a run ends: with which fingerprint and exception, or in an endless loop. */

import { fileURLToPath } from 'node:url';
import { escapeControlCharacters } from '../../common/input-error';
import { HANDLER_KINDS } from '../../application/last-handled';
import { expecting } from '../../outputs/viewer-html';
import type { EventView } from '../../host/base/events';
import type { SourceSite } from '../../runtime/process-types';
import type { ViewerRun } from '../../viewer/worker/protocol';
import { endingAt } from '../../search/plan/times';
import { printProse } from '../terminal/terminal';
import { isHang } from '../../run/async/guarded-advance';
import { driveRun } from './drive-command';
import { UserCodeError } from '../../run/async/user-code-error';
import type { SeededScenario } from '../../scenario/model/seeding';

/** Runs the scenario here, to find the fingerprint that the page must reproduce. */
export async function withFingerprint(seeded: SeededScenario): Promise<ViewerRun> {
  return expecting(seeded, await driveRun(seeded, [], undefined, () => undefined));
}

/** Runs the scenario here, where source maps and a time limit apply, to find how it ends. */
export async function withException({ scenario, seed }: SeededScenario): Promise<ViewerRun> {
  const end: { tick: number; error?: Error } = { tick: 0 };
  const on = ({ time }: EventView) => (end.tick = time);
  const record = await driveRun(
    { scenario, seed },
    [{ kinds: HANDLER_KINDS, on }],
    undefined,
    (error) => {
      end.error = error;
    },
  );
  const { tick, error } = end;
  const run = expecting({ scenario, seed }, record);
  if (error === undefined) return run;
  if (isHang(error)) {
    if (tick === 0) throw error;
    printProse(`The run hangs at tick ${tick}, so the viewer ends just before it.`);
    const cut = endingAt(scenario, tick);
    // Without an end, the remaining steps of a schedule would prolong the run.
    return withFingerprint({
      scenario: { ...cut, ...(cut.schedule && { schedule: { until: tick, ...cut.schedule } }) },
      seed,
    });
  }
  const line = escapeControlCharacters(error.message.split('\n')[0]!);
  printProse(`The run stops with an exception: ${line}`);
  if (!(error instanceof UserCodeError)) return { ...run, exception: { message: line } };
  const message = escapeControlCharacters(error.problem);
  return { ...run, exception: { message, site: siteOf(error.frame) } };
}

function siteOf(frame = ''): SourceSite | undefined {
  const [, path, line] = /^at (?:.*? \()?(.+):(\d+):\d+\)?$/.exec(frame) ?? [];
  if (path === undefined) return undefined;
  return { file: path.startsWith('file:') ? fileURLToPath(path) : path, line: Number(line) };
}
