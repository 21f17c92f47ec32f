/** `toHaveJoined` and `toHaveRemoved`, from "Matchers" in docs/reference/testing.md. */

import { nodeName } from '../../../src/host/base/address';
import { allOf, type Answer, eventsOf, type Log } from '../definition';
import { type Boot, bootsOf, isDuring, isInView, stateBefore } from '../model/cluster';
import { byDeadline, detectionsOf } from '../model/detections';

interface Options {
  readonly by?: string | readonly string[];
  readonly within?: number;
}

/** What each peer saw of one start or failure. */
type Sightings = { peer: number; answer: Answer | 'excused'; isEarly?: boolean }[];

function judge(
  occasions: readonly Sightings[],
  isNot: boolean,
  by: string | readonly string[],
): Answer {
  const answers = occasions.map((all) => {
    const named = by === 'all' || by === 'any' ? undefined : [by].flat();
    const counted = all.filter(({ peer, isEarly }) =>
      by === 'any'
        ? isEarly !== true || all.every((each) => each.isEarly)
        : (named?.includes(nodeName(peer)) ?? true),
    );
    const seen = counted.map(({ answer }) => answer);
    if (named?.some((name) => !counted.some(({ peer }) => nodeName(peer) === name)) === true)
      seen.push('excused');
    const order =
      by === 'any'
        ? (['pass', 'unknown', 'fail'] as const)
        : (['fail', 'unknown', 'excused', 'pass'] as const);
    return order.find((answer) => seen.includes(answer)) ?? 'excused';
  });
  if (isNot && by !== 'all')
    return (['pass', 'unknown'] as const).find((answer) => answers.includes(answer)) ?? 'fail';
  return answers.every((answer) => answer === 'excused') ? 'fail' : allOf(answers);
}

function joinsOf(log: Log, boot: Boot, within?: number): Sightings {
  return bootsOf(log)
    .filter(
      (peer) =>
        peer.node !== boot.node && (isDuring(peer, boot.start) || isDuring(boot, peer.start)),
    )
    .flatMap((peer) => {
      const join = eventsOf(log, 'joined', 'returned', 'knewAll').find(
        (event) =>
          event.node === peer.node &&
          isDuring(peer, event) &&
          (event.kind === 'knewAll'
            ? boot.start.time === 0 &&
              isInView(stateBefore(log, { id: event.id + 1 }), peer.node, boot.node)
            : event.data.member === boot.node && isDuring(boot, event)),
      );
      const until = join?.time ?? Math.min(peer.end?.time ?? log.end, boot.end?.time ?? log.end);
      const deadline =
        within === undefined ? log.end - 1 : Math.max(peer.start.time, boot.start.time) + within;
      const answer = byDeadline(
        { is: join ? 'made' : until < log.end ? 'cut' : 'pending', until },
        deadline,
      );
      return answer === 'excused' && until === peer.end?.time ? [] : { peer: peer.node, answer };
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
        starts.map((boot) => joinsOf(log, boot, within)),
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
        const { observer, is, until } = detection;
        const answer = byDeadline(
          detection,
          within === undefined ? log.end - 1 : failure.time + within,
        );
        return answer === 'excused' && until === observer.end?.time
          ? []
          : { peer: observer.node, answer, isEarly: is === 'early' };
      }),
    );
  const whileLive = bootsOf(log)
    .filter(({ node }) => within === undefined && nodeName(node) === name)
    .map((boot): Sightings => {
      const removers = eventsOf(log, 'removed', 'left')
        .filter((each) => each.data.member === boot.node && isDuring(boot, each))
        .map(({ node }) => node);
      const peers = [...removers, ...stateBefore(log, boot.end ?? { id: Infinity }).live].filter(
        (node) => node !== boot.node,
      );
      return peers.map((peer) => ({ peer, answer: removers.includes(peer) ? 'pass' : 'excused' }));
    });
  return judge([...failures, ...whileLive], isNot, by ?? (isNot ? 'any' : 'all'));
}
