/**
 * Shrinks the parts of a scenario that concern `apps`. Copies of a program are never removed,
 * because an audit could then fail for that reason alone.
 */

import type { EventView } from '../../host/base/events';
import type { FaultStep } from '../../scenario/model/fault-plan';
import { hasPrograms } from '../../scenario/model/under-test';
import type { Trials } from './trials';
import { isClient } from '../../host/base/address';
import type { Task } from '../../run/task';
import type { CallName } from '../../runtime/machine/system-calls';

/** Removes the audit programs at the end of `apps`, if the failure does not need them. */
export function* withoutAudits(trials: Trials): Task<void> {
  for (;;) {
    const { smallest } = trials;
    const { apps = [] } = smallest;
    if (apps.length < 2 || apps.at(-1)!.mustFinish !== true) return;
    if (!(yield* trials.attempt(() => ({ ...smallest, apps: apps.slice(0, -1) })))) return;
  }
}

/** Rewrites each `interrupt` step to name the call that it hits, instead of counting calls. */
export function* namedCalls(trials: Trials): Task<void> {
  for (const [index, step] of trials.smallest.faults.entries()) {
    if (!('interrupt' in step && 'at' in step) || trials.isExhausted) continue;
    const whole = trials.smallest;
    if (step.anchor !== undefined || (step.line !== undefined && hasPrograms(whole))) continue;
    const {
      skip: _skip,
      distinct: _distinct,
      withinTicks: _within,
      apps: _apps,
      key: _key,
      nodes: _nodes,
      ...plain
    } = step;
    const candidates: FaultStep[] = [];
    const on = ({ node, time, data }: EventView<'appInterrupted'>) => {
      const { step: id, command, key, source = '' } = data;
      if (id !== step.id) return;
      const line = source.replace(/^.*\//, '');
      const named =
        step.call === undefined
          ? { command }
          : { call: command as CallName, ...(line && { line }) };
      const host = isClient(node) ? { apps: [node] } : { nodes: [node] };
      // A step is armed after the calls of its own tick.
      for (const at of [0, step.at, Math.max(0, time - 1)])
        for (const narrower of [{}, host, { ...host, ...(key !== '' && { key }) }])
          candidates.push({ ...plain, at, ...named, ...narrower });
    };
    yield* trials.observe({ kinds: ['appInterrupted'], on });
    for (const candidate of candidates) {
      const faults = whole.faults.with(index, candidate);
      if (yield* trials.attempt(() => ({ ...whole, faults }))) break;
    }
  }
}

/**
 * Replaces several pauses with one of their total length. Each may be needed only because none of
 * them outlasts a TTL by enough, so removing them one at a time makes no progress.
 * @param durationTicks the original duration, which leaves room for a longer pause
 */
export function* oneLongPause(trials: Trials, durationTicks: number): Task<void> {
  const whole = trials.smallest;
  const pauses = whole.faults.flatMap((step) =>
    'interrupt' in step && step.interrupt === 'pause' ? step : [],
  );
  if (pauses.length < 2) return;
  const total = pauses.reduce((sum, pause) => sum + pause.for!, 0);
  for (const pause of pauses) {
    const faults = [
      ...whole.faults.filter((step) => !('interrupt' in step)),
      { ...pause, for: total },
    ];
    if (yield* trials.attempt(() => ({ ...whole, durationTicks, faults }))) return;
  }
}
