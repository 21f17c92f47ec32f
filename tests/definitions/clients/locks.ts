/** Definitions of the checks of locks, for runs whose clocks are correct. */

import type { EventOf } from '../../../src/history/event';
import type { Log, Answer } from '../definition';
import { forAll, isAcknowledged, operationsOf } from './operations';

function commandsOf(log: Log, name: string) {
  return operationsOf(log).flatMap((operation) => {
    const { start, end } = operation;
    if (start.kind !== 'asked' || start.command?.name !== name) return [];
    const answer = isAcknowledged(operation) ? (end as EventOf<'answered'>) : undefined;
    return { start, answer, ...start.command.change };
  });
}

function grantsOf(log: Log, name: string) {
  return commandsOf(log, name).flatMap(({ answer, ...rest }) =>
    answer ? { ...rest, answer } : [],
  );
}

/** An extension grants the lock to its owner again. */
export function locksAreExclusive(log: Log): Answer {
  const releases = commandsOf(log, 'unlock');
  const grants = [
    ...grantsOf(log, 'lock').map((grant) => ({ ...grant, owner: grant.operand })),
    ...grantsOf(log, 'extendLock').map((grant) => ({ ...grant, owner: grant.expected })),
  ];
  const inTime = grants.filter(({ start, answer, time }) => answer.time < start.time + time);
  return forAll(inTime, ({ answer: now }) => {
    const held = grants.filter(
      ({ start, answer, time, owner }) =>
        start.key === now.key &&
        answer.id <= now.id &&
        now.time < start.time + time &&
        !releases.some((release) => release.expected === owner && release.start.time <= now.time),
    );
    return new Set(held.map(({ owner }) => owner)).size <= 1;
  });
}

/** A holder is earlier if it had its response before the other asked, or before the other held the lock. */
export function tokensNeverFall(log: Log): Answer {
  const grants = grantsOf(log, 'lock').map((grant) => ({
    ...grant,
    token: BigInt(grant.answer.result!.number),
  }));
  return forAll(grants, ({ start, answer, time, token }) => {
    const heldFrom = answer.time < start.time + time ? answer.id : start.id;
    return grants
      .filter((other) => other.start !== start && other.start.key === start.key)
      .every((other) => (other.answer.id < heldFrom ? other.token < token : other.token !== token));
  });
}
