/** The checks of locks, from docs/reference/production.md. */

import { allOf, type Answer, type Log, passIf } from '../definition';
import { mayHaveEnded } from '../model/clocks';
import { type Operation, operationsOf } from '../model/operations';

function granted(log: Log, ...names: string[]): Operation[] {
  return operationsOf(log).filter(
    ({ command, outcome }) => outcome === 'ok' && names.includes(command?.name ?? ''),
  );
}

function ownerOf({ command }: Operation): string | undefined {
  return command?.name === 'lock' ? command.change.operand : command?.change.expected;
}

/** A client holds a lock from the response until it starts to release it, or its TTL may have ended. */
function isHeld(log: Log, grant: Operation, at = grant.end!): boolean {
  const isReleased = operationsOf(log).some(
    (each) =>
      each.command?.name === 'unlock' && ownerOf(each) === ownerOf(grant) && each.start.id < at.id,
  );
  return (
    grant.end!.id <= at.id &&
    !isReleased &&
    !mayHaveEnded(log, grant.command!.change.time, grant.start.time, at.time)
  );
}

export function locksAreExclusive(log: Log): Answer {
  const grants = granted(log, 'lock', 'extendLock');
  return allOf(
    grants
      .filter((grant) => isHeld(log, grant))
      .map((grant) =>
        passIf(
          !grants.some(
            (other) => ownerOf(other) !== ownerOf(grant) && isHeld(log, other, grant.end),
          ),
        ),
      ),
  );
}

export function tokensNeverFall(log: Log): Answer {
  const grants = granted(log, 'lock');
  const tokenOf = ({ end }: Operation) =>
    BigInt(end?.kind === 'answered' ? end.data.result!.number : 0);
  return allOf(
    grants.map((grant) => {
      const since = isHeld(log, grant) ? grant.end! : grant.start;
      const others = grants.filter((other) => other !== grant);
      return passIf(
        others.every((other) =>
          other.end!.id < since.id
            ? tokenOf(other) < tokenOf(grant)
            : tokenOf(other) !== tokenOf(grant),
        ),
      );
    }),
  );
}
