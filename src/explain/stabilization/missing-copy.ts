/** Explains why a replica of the built-in store lacks a key: since when, who held it, and what they sent. */

import { OwedCopies } from '../../analysis/state/owed-copies';
import { formatNodes } from '../../analysis/summary/describe-ring-change';
import { quoteValue } from '../../common/quote-value';
import { type SimulationEvent, toSimulationEvent } from '../../history/event';
import { type Address, nodeName } from '../../host/base/address';
import { type EventSink, type EventView, hasKind } from '../../host/base/events';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import type { Scenario } from '../../scenario/model/scenario';
import { describeEvent } from '../format/describe-event';
import { timedPlanOf, timeOf } from '../format/times';
import { type Explanation, headline } from '../model/types';
import { mentions } from '../table/key-contents';
import type { JudgedCheck } from '../trace/judge-check';

const LIFECYCLE = ['started', 'crashed', 'stopped'] as const;
const EVENTS_MAX = 8;

/** The time during which the replica has lacked the key without interruption. */
interface Shortage {
  readonly since: number;
  readonly holders: readonly Address[];
  /** The start or failure that made it a replica. Undefined if it merely missed a write. */
  readonly cause: SimulationEvent | undefined;
  /** The messages to it that name the key, their losses, and the holders' hand-offs. */
  readonly events: SimulationEvent[];
}

export function* explainMissingCopy({ run, problems: [problem] }: JudgedCheck): Task<Explanation> {
  const { scenario } = run;
  const { key, nodes: [replica] = [], tick = scenario.durationTicks } = problem ?? {};
  if (key === undefined || replica === undefined) return [];
  const trace = new CopyTrace(scenario, key, replica, tick);
  yield* replay({ sinks: [trace], isEnough: () => trace.isDone });
  if (trace.shortage === undefined) return [];
  const { since, holders, cause, events } = trace.shortage;
  const plan = timedPlanOf(run);
  const name = nodeName(replica);
  const why = [
    cause === undefined
      ? `${name} has lacked a newer write since ${timeOf(since, plan)}.`
      : `${name} became a replica at ${timeOf(cause.time, plan)}, when ${describeEvent(cause, plan)}.`,
    `${holders.length === 0 ? 'No live node' : formatNodes(holders)} held the key then.`,
    ...(events.some(({ kind }) => kind === 'sent')
      ? []
      : [`No node has sent it to ${name} since.`]),
  ];
  const lines = [...(cause ? [cause] : []), ...events.slice(-EVENTS_MAX)].map((event) => {
    return { id: event.id, time: event.time, text: describeEvent(event, plan) };
  });
  const title = `What happened to ${quoteValue(key)}`;
  return [headline(`${problem!.description}.`, why.join(' ')), { title, isPicture: true, lines }];
}

class CopyTrace implements EventSink {
  readonly kinds;
  shortage: Shortage | undefined;
  isDone = false;
  private readonly owed: OwedCopies;
  private readonly copies = new Set<number>();
  private lifecycle: SimulationEvent | undefined;

  /** @param lastTick the tick at whose end the replica lacks the key */
  constructor(
    scenario: Scenario,
    private readonly key: string,
    private readonly replica: Address,
    private readonly lastTick: number,
  ) {
    this.owed = new OwedCopies(scenario);
    this.kinds = [
      ...new Set([...this.owed.kinds, ...LIFECYCLE, 'sent', 'lost', 'dropped'] as const),
    ];
  }

  on(event: EventView): void {
    if ((this.isDone ||= event.time > this.lastTick)) return;
    const { owed, key, replica, copies } = this;
    const isCopy =
      event.kind === 'sent' && event.to === replica && !('request' in Object(event.data));
    if (isCopy && mentions(event.data, key)) copies.add(event.id);
    const isLoss = hasKind(event, ['lost', 'dropped']) && copies.has(event.cause);
    if (copies.has(event.id) || isLoss || (event.kind === 'handedOff' && event.data.key === key))
      this.shortage?.events.push(toSimulationEvent(event));
    if (hasKind(event, LIFECYCLE)) this.lifecycle = toSimulationEvent(event);
    if (!hasKind(event, owed.kinds)) return;
    const wasReplica = owed.copies.liveReplicas(key).includes(replica);
    owed.on(event);
    if (!owed.copies.keys.has(key) || !owed.lacking(key, event.time).includes(replica))
      this.shortage = undefined;
    else {
      const cause = wasReplica ? undefined : this.lifecycle;
      this.shortage ??= { since: event.time, holders: owed.holders(key), cause, events: [] };
    }
  }
}
