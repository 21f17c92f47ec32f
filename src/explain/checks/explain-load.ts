/** Explains a failed `messageLoad` check by the messages that the faults add, or else by the usual ones. */

import type { RunRecord } from '../../history/run';
import { formatStepName } from '../../analysis/state/fault-steps';
import { RemovableSteps } from '../cause/removable-steps';
import { joinWithAnd } from '../../common/join-with-and';
import { MessageLoadCounter } from '../network/message-load';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { type Explanation, headline } from '../model/types';
import { wholeRun } from '../../run/sources/source';

/** The settings of `cluster.membership` that decide how often each type of message is sent. */
const SETTINGS: Readonly<Record<string, string>> = {
  gossip: '`period` and `fanOut`',
  beat: '`period`',
  ping: '`probeInterval`',
  ack: '`probeInterval`',
};

export function* explainLoad(run: RunRecord, reason: string): Task<Explanation> {
  const all = new MessageLoadCounter();
  const usual = new MessageLoadCounter();
  const { innocent } = yield* replay(wholeRun([all]));
  const steps = new RemovableSteps(run);
  const needed = innocent === undefined ? [] : steps.except(innocent);
  if (needed.length > 0) {
    const variant = { scenario: steps.without(needed), seed: run.seed };
    yield* replay({ sinks: [usual], isEnough: () => false, variant });
  }
  const [type, count] = [...all.byType]
    .map(([name, sent]) => [name, sent - (usual.byType.get(name) ?? 0)] as const)
    .reduce((a, b) => (b[1] > a[1] ? b : a), ['', 0]);
  const names = joinWithAnd(needed.map((id) => formatStepName({ id })));
  const isOfMembership =
    run.scenario.cluster.membership.protocol === 'heartbeat' || type !== 'gossip';
  const setting = isOfMembership && SETTINGS[type];
  const why =
    needed.length > 0
      ? `They sent ${count} more ${type} messages than without ${names}.`
      : `The most frequent type was ${type}${setting ? `, whose rate depends on the membership's ${setting}` : ''}.`;
  return [headline(`The nodes sent ${reason}.`, count > 0 ? why : ''), { lines: all.lines() }];
}
