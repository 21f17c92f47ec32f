/** Finds the cause of a failure by reruns, and the smaller run that is then the one to explain. */

import { pluralize } from '../../../common/pluralize';
import { CauseFinder } from '../../../explain/cause/cause-finder';
import type { Failure } from '../../../explain/cause/reruns';
import type { Explanation, Line, Section } from '../../../explain/model/types';
import type { JudgedCheck } from '../../../explain/trace/judge-check';
import { describeNeeded } from '../../../outputs/reproducer-text';
import { interceptNextSignal, stopIntercepting } from '../../../os/exit-hooks';
import { unlessAborted } from '../../../run/async/turns';
import { identityKey } from '../../../run/failure-identity';
import { FEW_STEPS } from '../../../run/reduce';
import { muted, type StopSignal } from '../../../run/task';
import type { SeededScenario } from '../../../scenario/model/seeding';
import { neededFaults } from '../../../search/shrink/needed-faults';
import { driveCommand, withProgress } from '../../runs/drive-command';
import { formatOnlySteps } from '../../runs/only-steps';
import { adviseOn } from '../../runs/user-search';
import type { ExplainRequest } from './request';

export interface ReducedRun {
  readonly request: ExplainRequest;
  /** Present if the run has a shrunk schedule. No flag can select such a run, but `shrink` saves it. */
  readonly shrunk?: Section;
}

export interface Reruns {
  readonly finder: CauseFinder;
  readonly reduced: ReducedRun | undefined;
  readonly advice?: Explanation | undefined;
  /** The exit code of the signal that has stopped the reruns, if one has. */
  readonly exitCode: number | undefined;
}

/**
 * @param judged the check that has failed, if the failure is that of a check
 * @param exitCode that of a signal that has stopped earlier reruns, so that these do not begin
 */
export async function rerun(
  request: ExplainRequest,
  failure: Failure,
  judged?: JudgedCheck,
  exitCode?: number,
): Promise<Reruns> {
  const finder = new CauseFinder(failure, request.only?.steps, request.only?.ids);
  if (exitCode !== undefined) return { finder, reduced: undefined, exitCode };
  const signal = interceptNextSignal();
  try {
    await unlessAborted([signal], () => driveCommand(muted(finder.rerun())));
    const reduced =
      finder.steps.ids.length === 0
        ? await withShrunkSchedule(request, failure, signal)
        : withFewerSteps(request, finder);
    const needsAdvice = judged?.verdict.verdict === 'fail' && !signal.aborted;
    const advice = needsAdvice
      ? request.search && (await adviseOn(request.search, judged.expectation, signal))
      : undefined;
    return { finder, reduced, advice, exitCode: signal.reason as number | undefined };
  } finally {
    stopIntercepting();
  }
}

function withFewerSteps(
  whole: ExplainRequest,
  { cause, steps, kept, premises, failure }: CauseFinder,
): ReducedRun | undefined {
  if (cause.reduced === undefined) return undefined;
  const ids = steps.ids.filter((id) => premises.includes(id) || kept.includes(id));
  const seeded = { scenario: steps.only(ids), seed: failure.run.seed };
  return { request: { ...requestFor(whole, seeded), only: { steps, ids } } };
}

/** The steps of a schedule depend on each other, so only the shrinker can remove most of them. */
async function withShrunkSchedule(
  whole: ExplainRequest,
  { run: { scenario, seed }, kind }: Failure,
  signal: StopSignal,
): Promise<ReducedRun | undefined> {
  const before = scenario.schedule?.steps.length ?? 0;
  if (before <= FEW_STEPS) return undefined;
  const { failureIn } = await import('../../../search/shrink/trials.js');
  const { shrink } = await import('../../../search/shrink/shrink.js');
  // The `shrink` command must lead to the same run, and it takes the first failure.
  const failure = failureIn(scenario, seed);
  if (failure === undefined || identityKey(failure) !== kind) return undefined;
  const shrunk = await driveCommand(muted(shrink({ scenario, seed }, failure, { signal })));
  const after = shrunk?.scenario.schedule?.steps.length ?? 0;
  if (shrunk === undefined || after === before) return undefined;
  const needed = describeNeeded(neededFaults(shrunk));
  const line = `A schedule of ${pluralize(after, 'step')}, shrunk from ${before}. ${needed} The text below is about that smaller run.`;
  return {
    request: requestFor(whole, { scenario: shrunk.scenario, seed }),
    shrunk: { role: 'needs', title: 'Cause, confirmed by reruns of this seed', lines: [line] },
  };
}

function requestFor(whole: ExplainRequest, seeded: SeededScenario): ExplainRequest {
  return {
    ...whole,
    scenario: seeded.scenario,
    source: (onCrash) => (pass) => muted(withProgress(seeded, onCrash)(pass)),
    reruns: false,
  };
}

/** Adapts the explanation of a reduced run. `--event` alone would select an event of the whole run. */
export function aboutReduced(
  { request, shrunk }: ReducedRun,
  explanation: Explanation,
): Explanation {
  const flag = `${formatOnlySteps(request.only).trim()} `;
  const refer = (line: Line): Line[] => {
    if (typeof line !== 'object' || !('before' in line)) return [line];
    return shrunk ? [] : [{ ...line, before: line.before + flag }];
  };
  return explanation.map((section) => {
    if (shrunk && section.role === 'needs') return shrunk;
    return 'lines' in section ? { ...section, lines: section.lines.flatMap(refer) } : section;
  });
}
