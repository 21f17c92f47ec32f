/** `toHaveJoined` and `toHaveRemoved`, from "Matchers" in docs/reference/testing.md. */

import { nodeName, parseAddress } from '../../../src/host/base/address';
import type { EventView } from '../../../src/host/base/events';
import { allOf, type Answer, eventsOf, type Log } from '../definition';
import { type Boot, bootsOf, isDuring, nextOn, opinionOf, statesOf } from '../model/cluster';
import { detectionsOf } from '../model/detections';

interface Options {
  readonly by?: string | readonly string[];
  readonly within?: number;
}

/** What each peer saw of one start or failure. */
type Sightings = { peer: number; answer: Answer | 'excused'; isEarly?: boolean }[];

/** A deadline is missed unless the wait ends before it, or the run does. */
function answerFor(
  log: Log,
  isNot: boolean,
  seenAt: number | undefined,
  cutAt: number | undefined,
  deadline: number,
) {
  if (seenAt !== undefined && seenAt <= deadline) return 'pass';
  if (deadline >= log.end && deadline < Infinity && (isNot || cutAt === undefined))
    return 'unknown';
  return cutAt !== undefined && cutAt < deadline ? 'excused' : 'fail';
}

function firstAmong(answers: readonly (Answer | 'excused')[], ...order: (Answer | 'excused')[]) {
  return order.find((answer) => answers.includes(answer)) ?? 'excused';
}

function judge(
  occasions: readonly Sightings[],
  isNot: boolean,
  by: string | readonly string[],
): Answer {
  const overTime = (answers: readonly (Answer | 'excused')[]) =>
    isNot && by !== 'all'
      ? firstAmong(answers, 'pass', 'unknown')
      : firstAmong(answers, 'fail', 'unknown', 'pass');
  const answer = overTime(
    occasions.map((all) => {
      const counted =
        by !== 'any' || all.every(({ isEarly }) => isEarly)
          ? all
          : all.filter(({ isEarly }) => isEarly !== true);
      const peers =
        by === 'all' || by === 'any' ? counted.map(({ peer }) => nodeName(peer)) : [by].flat();
      const seen = peers.map((name) =>
        overTime(counted.filter(({ peer }) => nodeName(peer) === name).map((each) => each.answer)),
      );
      return by === 'any'
        ? firstAmong(seen, 'pass', 'unknown', 'excused', 'fail')
        : firstAmong(seen, 'fail', 'unknown', 'excused', 'pass');
    }),
  );
  return answer === 'excused' ? 'fail' : answer;
}

function joinsOf(log: Log, isNot: boolean, boot: Boot, within = Infinity): Sightings {
  const next = nextOn(log, boot.start, 'started')?.id ?? Infinity;
  const adds = ({ id, data }: EventView<'joined' | 'returned' | 'knewAll'>) =>
    data.kind === 'knewAll'
      ? boot.start.time === 0
      : data.member === boot.node && id > boot.start.id && id < next;
  return bootsOf(log)
    .filter(
      (peer) =>
        peer.node !== boot.node && (isDuring(peer, boot.start) || isDuring(boot, peer.start)),
    )
    .flatMap((peer) => {
      const join = eventsOf(log, 'joined', 'returned', 'knewAll').find(
        (event) => event.node === peer.node && isDuring(peer, event) && adds(event),
      );
      const cut =
        (peer.end?.time ?? Infinity) <= (boot.end?.time ?? Infinity) ? peer.end : boot.end;
      const answer = answerFor(
        log,
        isNot,
        join?.time,
        cut?.time,
        Math.max(peer.start.time, boot.start.time) + within,
      );
      return answer === 'excused' && cut === peer.end ? [] : { peer: peer.node, answer };
    });
}

export function toHaveJoined(
  log: Log,
  isNot: boolean,
  name: string | undefined,
  { by, within }: Options,
): Answer {
  const names = name === undefined ? bootsOf(log).map(({ node }) => nodeName(node)) : [name];
  return allOf(
    names.map((each) => {
      const starts = bootsOf(log).filter(({ node }) => nodeName(node) === each);
      return judge(
        starts.map((boot) => joinsOf(log, isNot, boot, within)),
        isNot,
        by ?? (isNot && name !== undefined ? 'any' : 'all'),
      );
    }),
  );
}

export function toHaveRemoved(
  log: Log,
  isNot: boolean,
  name: string,
  { by, within }: Options,
): Answer {
  const failures = eventsOf(log, 'crashed', 'stopped')
    .filter(({ node }) => nodeName(node) === name)
    .map((failure): Sightings =>
      detectionsOf(log, failure).flatMap((detection) => {
        const { observer, is, first, until } = detection;
        const late = eventsOf(log, 'removed', 'left').find(
          (each) =>
            each.node === observer.node &&
            isDuring(observer, each) &&
            each.data.member === failure.node &&
            each.time >= until &&
            each.id < (nextOn(log, failure, 'crashed', 'stopped')?.id ?? Infinity),
        );
        const answer = answerFor(
          log,
          isNot,
          is === 'early' ? until : late?.time,
          is === 'pending' ? undefined : until,
          failure.time + (within ?? Infinity),
        );
        const peer = observer.node;
        // A peer that adds the node back has still removed it once.
        const once: Sightings =
          first < until && first <= failure.time + (within ?? Infinity)
            ? [{ peer, answer: 'pass' }]
            : [];
        return answer === 'excused' && until === observer.end?.time
          ? once
          : [...once, { peer, answer, isEarly: is === 'early' }];
      }),
    );
  const atAnyTime: Sightings = bootsOf(log).flatMap((peer) => {
    const opinions = statesOf(log)
      .filter((state) => isDuring(peer, state))
      .flatMap((state) => opinionOf(state, peer.node, parseAddress(name)!) ?? []);
    const hasRemoved = opinions.includes('removed');
    if (nodeName(peer.node) === name || opinions.length === 0 || (peer.end && !hasRemoved))
      return [];
    return { peer: peer.node, answer: hasRemoved ? 'pass' : 'excused' };
  });
  return judge(
    within === undefined ? [...failures, atAnyTime] : failures,
    isNot,
    by ?? (isNot ? 'any' : 'all'),
  );
}
