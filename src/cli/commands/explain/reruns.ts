/** Runs the reruns that find a cause, with one progress bar for all of them. */

import type { CauseFinder } from '../../../explain/cause/cause-finder';
import { interceptNextSignal, stopIntercepting } from '../../../os/exit-hooks';
import { unlessAborted } from '../../../run/async/turns';
import { analyze, type Source } from '../../../run/sources/source';
import { muted, wait } from '../../../run/task';
import { driveCommand } from '../../runs/drive-command';
import { Progress } from '../../terminal/terminal';

/** Returns the exit code of the signal that has stopped the reruns, if one has. */
export async function rerunUntilSignal(
  finder: CauseFinder,
  source: Source,
): Promise<number | undefined> {
  const progress = new Progress(finder.steps.ids.length, 'fault steps tested', true);
  const update = () => progress.update(finder.tested);
  // A short run reports no progress of its own.
  const reporting: Source = function* (pass) {
    yield* wait(update);
    return yield* source(pass);
  };
  const task = muted(analyze(reporting, finder.rerun()));
  const signal = interceptNextSignal();
  try {
    await unlessAborted([signal], () => driveCommand(task, { update, stop: () => undefined }));
  } finally {
    stopIntercepting();
    progress.stop();
  }
  return signal.reason as number | undefined;
}
