/** Says what slowed a ring change that no failed node blocks. */

import { type EventView, hasKind } from '../../host/base/events';
import { parseAddress } from '../../host/base/address';
import type { Scenario } from '../../scenario/model/scenario';
import { formatStepName } from '../../analysis/state/fault-steps';
import { NodeConditions } from '../../analysis/state/node-conditions';
import { RingProgress, type UnfinishedRingChange } from '../../analysis/state/ring-progress';
import { describeLongWait } from '../network/message-fates';
import { blamedStep, delaysOf, isInnocent, type Obstacle, totalsOf } from '../network/obstacles';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { durationOf } from '../format/times';
import { MessageTracker, type TrackedMessage } from '../trace/message-tracker';
import { isRingMessage } from '../trace/ring-traffic';
import type { Section } from '../model/types';

/** A delay matters if it takes this share of the change's time. */
const SHARE_MIN = 0.02;

/** Covers the run's last ring change. */
export function* explainSlowRingChange(scenario: Scenario): Task<Section[]> {
  const nodes = new NodeConditions(scenario.cluster);
  const ring = new RingProgress(scenario.cluster, nodes);
  let messages = new MessageTracker();
  let change: UnfinishedRingChange | undefined;
  let isRunning = false;
  let now = 0;
  const on = (event: EventView) => {
    if (isRunning) now = event.time;
    if (hasKind(event, ['delivered', 'lost', 'dropped'])) messages.recordFate(event);
    else if (event.kind === 'sent') {
      if (isRunning && isRingMessage(event)) messages.track(event);
    } else if (event.kind !== 'command' || event.data.kind !== 'operation') {
      const next = ring.unfinished();
      if (next && !isRunning) messages = new MessageTracker();
      change = next ?? change;
      isRunning = next !== undefined;
    }
  };
  const kinds = ['command', 'ringChanged', 'sent', 'delivered', 'lost', 'dropped'] as const;
  const run = yield* replay({
    sinks: [nodes, ring, { kinds, needsTransits: true, on }],
    isEnough: () => false,
  });
  if (change === undefined || ring.unfinished()?.blockers.length) return [];
  const { participants, since } = change;
  const [longest] = [...messages.all.values()]
    .filter(({ to, sentAt }) => participants.includes(parseAddress(to)!) && sentAt <= now)
    .flatMap((message) =>
      [...delaysOf(message, now), ...diskDelayOf(message)].map((wait) => ({ message, wait })),
    )
    .filter(({ wait }) => wait.ticks >= SHARE_MIN * (now - since) && !isInnocent(wait, run))
    .sort((a, b) => b.wait.ticks - a.wait.ticks);
  if (longest === undefined) return [];
  const { message, wait } = longest;
  const style = { ...scenario, innocent: run.innocent };
  const id = blamedStep(wait, run);
  const text =
    wait.place === 'disk'
      ? `a disk operation on ${message.to} took ${durationOf(wait.ticks, style)} (${id === undefined ? 'disk.latency' : formatStepName({ id })})`
      : describeLongWait(message, wait, style);
  const line = `A ring change takes several steps in sequence, and ${text}.`;
  return [{ role: 'cause', title: 'What slowed the ring change', lines: [line] }];
}

/** Returns the disk operation with which the receiver was busy once it had handled a message. */
function diskDelayOf({ fate, fateAt, transit }: TrackedMessage): Obstacle[] {
  const ticks = fate === 'arrived' ? transit?.diskWaits(fateAt, fateAt + 1)[0]?.operationTicks : 0;
  if (!ticks) return [];
  const steps = totalsOf(transit!.diskWaits(fateAt, fateAt + ticks))[0]!.steps;
  return [{ place: 'disk', steps, ticks }];
}
