/** Defines `goesQuiet` for runs whose only endless faults are crashes. */

import { isClient } from '../../../src/host/base/address';
import type { EventView } from '../../../src/host/base/events';
import { WORK_SAMPLE_TICKS } from '../../../src/node/cluster/cluster-events';
import { type Definition, eventsOf, type Log } from '../definition';
import { lastFaultOf } from './convergence';
import { memoized, statesOf } from './states';

/** The production preset's `probeInterval` times `awarenessMax`. */
const SLOWEST_PROBE_TICKS = 8000;
const PERIODIC = {
  sent: /^(ping.*|n?ack|connect(ed)?|pushPull.*|greeting.*|clock.*|ringState|client(Ring|Invalidate)|sync.*|tombstones.*|forg[eo]t.*)$/,
  timer:
    /^(probe|help|relay|push-pull|contact|silence|greetingRound|identitySaved|clockProbe|ringRetry|antiEntropy|requestTimer|retention|lifetime|sweepTable|tellOfTombstones|forget|batch|watermark)$/,
};

/** A sign that a node is not quiet. */
interface Sign {
  readonly event: EventView;
  readonly name: string;
  /** The kind of work; undefined for a message or a timer. */
  readonly work?: string;
}

const signsOf = memoized((log: Log) =>
  eventsOf(log, 'workPending', 'sent', 'timer').flatMap((event): Sign[] => {
    const { kind, node, data } = event;
    if (kind === 'workPending')
      return [{ event, name: `${node} ${JSON.stringify(data)}`, work: data.work }];
    const name = kind === 'sent' ? data!.kind : data;
    return isClient(node) || PERIODIC[kind].test(name)
      ? []
      : [{ event, name: `${node} ${kind} ${name}` }];
  }),
);

/** After the deadline, no node has unfinished work, repeats other than periodic traffic, or stops probing. */
export const goesQuiet: Definition<'goesQuiet'> = (log, { withinTicks = Infinity }) => {
  const { scenario, end } = log;
  const { live } = statesOf(log).at(-1)!;
  const { id: lastRequestId = 0, time: lastRequest = 0 } =
    eventsOf(log, 'command', 'asked', 'answered', 'scanned').at(-1) ?? {};
  const since = Math.max(lastFaultOf(log), lastRequest);
  if (live.length === 0 || end <= since + 2 * WORK_SAMPLE_TICKS) return 'unknown';

  const isLocal = ({ work }: Sign) => work === 'write' || work === 'expiry';
  const idleFrom = lastRequest + Math.min(withinTicks, WORK_SAMPLE_TICKS);
  const signs = signsOf(log)
    .filter((sign) => sign.work !== undefined || sign.event.time > idleFrom)
    .filter(
      (sign) =>
        live.length === scenario.cluster.nodes || (isLocal(sign) && live.includes(sign.event.node)),
    );
  const gapOf = ({ work }: Sign) =>
    WORK_SAMPLE_TICKS + (work === undefined ? 2 * scenario.cluster.store!.offerRetryTicks : 0);
  const isJustBefore = ({ id, time }: EventView, sign: Sign) =>
    id < sign.event.id && time + gapOf(sign) >= sign.event.time;
  const firstOf = memoized((sign: Sign): Sign => {
    const earlier = signs.find(
      ({ name, event }) => name === sign.name && isJustBefore(event, sign),
    );
    return earlier === undefined ? sign : firstOf(earlier);
  });
  const cleanups = eventsOf(log, 'tombstoned', 'purged').filter(({ id }) => id > lastRequestId);
  function isLate(sign: Sign): boolean {
    if (sign.event.time <= since + withinTicks) return false;
    const first = firstOf(sign);
    const ticks = sign.event.time - first.event.time;
    const isCleanup =
      isLocal(sign) || sign.work === 'purge' || cleanups.some((each) => isJustBefore(each, first));
    return isCleanup ? ticks > withinTicks : sign.work !== undefined || ticks > 0;
  }

  const recently = Math.max(since + 1, end - 2 * SLOWEST_PROBE_TICKS);
  const probes = eventsOf(log, 'sent').filter(
    ({ time, data }) => time >= recently && data!.kind === 'ping',
  );
  const isSilent =
    live.length > 1 && live.some((node) => probes.every((probe) => probe.node !== node));
  if (signs.some(isLate) || (isSilent && end > since + withinTicks)) return 'fail';
  return isSilent || signs.some((sign) => sign.event.time + gapOf(sign) >= end)
    ? 'unknown'
    : 'pass';
};
