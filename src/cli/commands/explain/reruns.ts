/** Runs the reruns that find a cause, until they end or a signal stops them. */

import { CauseFinder } from '../../../explain/cause/cause-finder';
import type { Failure } from '../../../explain/cause/reruns';
import { interceptNextSignal, stopIntercepting } from '../../../os/exit-hooks';
import { unlessAborted } from '../../../run/async/turns';
import { muted } from '../../../run/task';
import { driveCommand, withProgress } from '../../runs/drive-command';
import type { ExplainRequest } from './request';

export function finderFor({ only }: ExplainRequest, failure: Failure): CauseFinder {
  return new CauseFinder(failure, only?.steps, only?.ids);
}

/** Returns the exit code of the signal that has stopped the reruns, if one has. */
export async function rerunUntilSignal(finder: CauseFinder): Promise<number | undefined> {
  const signal = interceptNextSignal();
  try {
    await unlessAborted([signal], () => driveCommand(muted(finder.rerun())));
  } finally {
    stopIntercepting();
  }
  return signal.reason as number | undefined;
}

/** Returns the request for the finder's reduced run, if that is the better one to explain. */
export function reducedRequest(
  request: ExplainRequest,
  { cause, steps, kept, failure }: CauseFinder,
): ExplainRequest | undefined {
  if (cause.reduced === undefined) return undefined;
  const seeded = { scenario: steps.only(kept), seed: failure.run.seed };
  return {
    ...request,
    scenario: seeded.scenario,
    source: (onCrash) => (pass) => muted(withProgress(seeded, onCrash)(pass)),
    reruns: false,
    only: { steps, ids: kept },
  };
}
