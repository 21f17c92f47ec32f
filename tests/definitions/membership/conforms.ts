/** "Conformance checks" in docs/reference/plugins.md. */

import type { EventView } from '../../../src/host/base/events';
import {
  type Answer,
  type Definition,
  eventsOf,
  type Log,
  type OptionsOf,
  passIf,
} from '../definition';
import { bootsOf, isInView, stateAt } from '../model/cluster';
import { lastFaultOf, mergeTimeOf, settleTimeOf } from '../model/deadlines';

type Options = OptionsOf<'conforms'>;

const settleOf = (log: Log) => settleTimeOf(log) + mergeTimeOf(log);

const lastStartOf = (log: Log, node: number, before = Infinity) =>
  eventsOf(log, 'started').findLast((each) => each.node === node && each.id < before)!;

/** Selects the reports of one observer about one member. */
const sameAs =
  ({ node, data }: { node: number; data: { member: number } }) =>
  (each: { node: number; data: { member: number } }) =>
    each.node === node && each.data.member === data.member;

const RULES: Record<Options['rule'], (log: Log, options: Options) => Answer> = {
  selfJoined(log) {
    const last = stateAt(log, log.end);
    return passIf(last.live.every((node) => isInView(last, node, node)));
  },

  presentLives(log) {
    const last = stateAt(log, log.end);
    const knows = (node: number, member: number) => {
      const { time } = lastStartOf(log, member);
      return (
        !isInView(last, node, member) ||
        lastStartOf(log, node).time >= time ||
        eventsOf(log, 'joined', 'returned').some(
          (each) => sameAs({ node, data: { member } })(each) && each.time >= time,
        )
      );
    };
    if (last.live.every((node) => last.live.every((member) => knows(node, member)))) return 'pass';
    return lastFaultOf(log) + settleOf(log) < log.end ? 'fail' : 'unknown';
  },

  unsuspected: (log, { node }) =>
    passIf(eventsOf(log, 'suspected').every(({ data }) => data.member !== node)),

  keptOnReturn(log, { node, atMost = 0 }) {
    const own = eventsOf(log, 'started', 'resumed', 'crashed', 'stopped', 'paused').filter(
      (each) => each.node === node,
    );
    const isBack = ({ kind }: EventView) => kind === 'started' || kind === 'resumed';
    const outageOf = ({ id }: EventView) => own.findLast((each) => each.id < id && !isBack(each));
    const removals = eventsOf(log, 'removed', 'left').filter(({ data }) => data.member === node);
    const late = removals.filter((removal) => {
      const last = own.findLast(({ id }) => id < removal.id);
      return (
        removals.find((each) => outageOf(each) === outageOf(removal)) === removal &&
        last !== undefined &&
        isBack(last) &&
        removal.time - last.time > settleTimeOf(log) / (atMost > 0 ? 16 : 8)
      );
    });
    return passIf(late.length <= atMost);
  },

  staysRemoved: (log) =>
    passIf(
      eventsOf(log, 'joined').every((addition) => {
        const boot = bootsOf(log).findLast(
          ({ node, start }) => node === addition.data.member && start.id < addition.id,
        );
        const since = Math.max(
          boot?.end?.id ?? Infinity,
          lastStartOf(log, addition.node, addition.id).id,
        );
        return !eventsOf(log, 'removed', 'left')
          .filter(sameAs(addition))
          .some(({ id }) => id > since && id < addition.id);
      }),
    ),

  suspicionsEnd: (log) =>
    passIf(
      eventsOf(log, 'suspected').every(
        (suspicion) =>
          suspicion.time > log.end - settleOf(log) ||
          [
            ...eventsOf(log, 'aliveAgain', 'joined', 'returned', 'removed', 'left').filter(
              sameAs(suspicion),
            ),
            ...eventsOf(log, 'crashed', 'stopped').filter(({ node }) => node === suspicion.node),
          ].some(({ id }) => id > suspicion.id),
      ),
    ),

  quietTraffic(log) {
    const settle = settleOf(log);
    if (log.end < Math.max(2 * settle, lastFaultOf(log)) + 3 * settle) return 'unknown';
    const workFrom = (start: number) => {
      const isIn = ({ time }: EventView) => time >= start && time < start + settle;
      const sent = eventsOf(log, 'sent').filter(isIn);
      const bytes = sent.reduce((sum, each) => sum + each.bytes, 0);
      return [sent.length, eventsOf(log, 'timer').filter(isIn).length, bytes];
    };
    const before = [settle, 2 * settle].map(workFrom);
    const after = [log.end - 2 * settle, log.end - settle].map(workFrom);
    return passIf(
      [1.3, 1.3, 2].every((factor, i) =>
        after.some((late) => before.some((early) => late[i]! <= factor * early[i]!)),
      ),
    );
  },
};

export const conforms: Definition<'conforms'> = (log, options) => {
  const answer = RULES[options.rule](log, options);
  const hasLearned = eventsOf(log, 'joined', 'returned', 'knewAll').some(
    ({ node, data }) => data.kind === 'knewAll' || data.member !== node,
  );
  return answer === 'fail' || hasLearned ? answer : 'unknown';
};
