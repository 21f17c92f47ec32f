/** Defines `toHaveJoined` and `toHaveRemoved`. */

import { startingNodes } from '../../../src/scenario/model/scenario';
import type { Answer, Log } from '../definition';
import { isInView, lifecycles, liveNodes, opinions, viewEvents } from '../membership/cluster-state';

export interface Observers {
  readonly by?: 'all' | 'any' | readonly string[];
  readonly within?: number;
}

interface Moment {
  readonly id: number;
  readonly time: number;
}

/** A change that a peer should make to its view. Times are Infinity for what never happened. */
interface Duty {
  readonly peer: number;
  readonly since: number;
  readonly doneAt: number;
  readonly peerDownAt: number;
  readonly isEarly?: boolean;
}

/** A start or a failure, which lasts `until` the opposite. */
interface Occasion {
  readonly until: number;
  readonly duties: readonly Duty[];
}

const NEVER: Moment = { id: Infinity, time: Infinity };
const isAddition = ({ kind }: { kind: string }) => ['joined', 'returned', 'knewAll'].includes(kind);
const isRemoval = ({ kind }: { kind: string }) => kind === 'removed' || kind === 'left';
const startsOf = (log: Log) => lifecycles(log).filter(({ kind }) => kind === 'started');

/** The later starts and failures of a node, which alternate. */
function lifeAfter(log: Log, node: number, { id }: Moment): [Moment, Moment] {
  const [next = NEVER, second = NEVER] = lifecycles(log).filter(
    (each) => each.node === node && each.id > id,
  );
  return [next, second];
}

/** What a peer recorded about a member in the boot that includes a moment, and when that boot ended. */
function bootAround(log: Log, peer: number, member: number, moment: Moment) {
  const [down] = lifeAfter(log, peer, moment);
  return { down, records: opinions(log, peer, member, down.id - 1) };
}

/** Each peer added the node to its view at most `within` after both had started. */
export function toHaveJoined(
  log: Log,
  isNot: boolean,
  name: string | undefined,
  observers: Observers,
): Answer {
  if (name === undefined) {
    const answers = startsOf(log).map(({ node }) =>
      toHaveJoined(log, false, `n${node}`, observers),
    );
    return answers.includes('fail') ? 'fail' : answers.includes('unknown') ? 'unknown' : 'pass';
  }
  const node = Number(name.slice(1));
  const ownStarts = startsOf(log).filter((start) => start.node === node);
  const occasions = ownStarts.map((start) => {
    const [failure, restart] = lifeAfter(log, node, start);
    const isInitial = start === ownStarts[0] && startingNodes(log.scenario.cluster).includes(node);
    const duties = startsOf(log).flatMap((other) => {
      const { down, records } = bootAround(log, other.node, node, other);
      if (other.node === node || other.id > failure.id || down.id < start.id) return [];
      const added = records
        .filter(isAddition)
        .find(
          ({ id, kind }) => (id > start.id && id < restart.id) || (kind === 'knewAll' && isInitial),
        );
      const since = Math.max(start.time, other.time);
      const wasListed =
        start === ownStarts[0] && other.id < start.id && isInView(log, other.node, node, start.id);
      const doneAt = wasListed ? since : (added ?? NEVER).time;
      return { peer: other.node, since, doneAt, peerDownAt: down.time };
    });
    return { until: failure.time, duties };
  });
  return judge(log, occasions, observers, isNot);
}

/** Peers removed the node at most `within` after it failed. Without `within`, any removal counts. */
export function toHaveRemoved(
  log: Log,
  isNot: boolean,
  name: string,
  observers: Observers,
): Answer {
  const node = Number(name.slice(1));
  const failures = lifecycles(log).filter((each) => each.node === node && each.kind !== 'started');
  const occasions = failures.map((failure): Occasion => {
    const [restart, nextFailure] = lifeAfter(log, node, failure);
    const dutyOf = (peer: number, moment: Moment): Duty[] => {
      const { down, records } = bootAround(log, peer, node, moment);
      const duty = { peer, since: failure.time, peerDownAt: down.time };
      const removals = records.filter(isRemoval);
      const next = removals.find(({ id }) => id > moment.id && id < nextFailure.id) ?? NEVER;
      if (isInView(log, peer, node, moment.id)) return [{ ...duty, doneAt: next.time }];
      return removals.some(({ id }) => id < moment.id)
        ? [{ ...duty, doneAt: 0, isEarly: true }]
        : [];
    };
    const staleAdditions = viewEvents(log)
      .filter(({ id }) => id > failure.id && id < restart.id)
      .filter(
        (each) =>
          !isInView(log, each.node, node, each.id - 1) && isInView(log, each.node, node, each.id),
      );
    const duties = [
      ...liveNodes(log, failure.id).flatMap((peer) => dutyOf(peer, failure)),
      ...staleAdditions.flatMap((addition) => dutyOf(addition.node, addition)),
    ];
    return { until: restart.time, duties };
  });
  const atAnyTime = startsOf(log).flatMap((start) => {
    const { down, records } = bootAround(log, start.node, node, start);
    if (start.node === node || records.length === 0) return [];
    const doneAt = (records.find(isRemoval) ?? NEVER).time;
    return { peer: start.node, since: 0, doneAt, peerDownAt: down.time };
  });
  if (observers.within === undefined) occasions.push({ until: log.end, duties: atAnyTime });
  return judge(log, occasions, observers, isNot);
}

/**
 * The selected peers did their duty on some occasion, and missed no deadline on any. Under `.not`, the
 * first half is enough, unless `by` is `all`.
 */
function judge(
  log: Log,
  occasions: readonly Occasion[],
  observers: Observers,
  isNot: boolean,
): Answer {
  const { by = isNot ? 'any' : 'all', within = Infinity } = observers;
  const isOnceEnough = isNot && by !== 'all';
  const isDone = ({ since, doneAt }: Duty) => doneAt < Infinity && doneAt <= since + within;

  /** @param isHopeful whether to assume that the duties with time left will be done */
  function holds(isHopeful: boolean): boolean {
    const results = occasions.map(({ until, duties }, i) => {
      const hasTimeLeft = ({ since, peerDownAt }: Duty) =>
        i === occasions.length - 1 &&
        peerDownAt === Infinity &&
        within < Infinity &&
        since + within >= log.end;
      const isKept = (duty: Duty) => isDone(duty) || (isHopeful && hasTimeLeft(duty));
      const isBroken = (duty: Duty) =>
        !isOnceEnough && !isKept(duty) && (hasTimeLeft(duty) || duty.since + within <= until);
      const eligible = duties.filter(
        ({ since, doneAt, peerDownAt }) =>
          !(doneAt === Infinity && peerDownAt <= until && peerDownAt < since + within),
      );
      const detecting = eligible.filter(({ isEarly }) => isEarly !== true);
      const counted = typeof by === 'string' && detecting.length > 0 ? detecting : eligible;
      const names = typeof by === 'string' ? counted.map(({ peer }) => `n${peer}`) : by;
      const peers = names.map((name) => counted.filter(({ peer }) => `n${peer}` === name));
      const hasFailed = (own: Duty[]) => own.some(isBroken);
      const hasDone = (own: Duty[]) => own.some(isKept) && !hasFailed(own);
      return by === 'any'
        ? { isSeen: peers.some(hasDone), isMissed: peers.length > 0 && peers.every(hasFailed) }
        : { isSeen: peers.length > 0 && peers.every(hasDone), isMissed: peers.some(hasFailed) };
    });
    return results.some(({ isSeen }) => isSeen) && !results.some(({ isMissed }) => isMissed);
  }

  return holds(false) ? 'pass' : holds(true) ? 'unknown' : 'fail';
}
