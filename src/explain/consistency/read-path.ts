/** Describes which replicas a read used, and what each of them returned. */

import type { Outcome } from '../../hash-table/messages/store-events';
import { timeOf } from '../format/times';
import { describeReplicaExchange } from '../operations/describe-attempt';
import { type Attempt, hasAnswered, type OperationTrace } from '../operations/operation-trace';
import type { ExplainContext, Section } from '../model/types';

/** Returns the attempt whose result was returned to the client. */
export function usedAttempt(
  { attempts }: OperationTrace,
  { outcome }: { readonly outcome: Outcome },
): Attempt | undefined {
  return attempts.findLast(({ end }) => end?.outcome === outcome) ?? attempts.at(-1);
}

/** Returns the replicas whose replies the read used. */
export function repliesUsedBy(used: Attempt | undefined): string[] {
  const answered = used?.exchanges.filter((part) => hasAnswered(part, used)) ?? [];
  return answered.map(({ request }) => request.to);
}

export function readPathSection(
  name: string,
  read: OperationTrace,
  used: Attempt | undefined,
  context: ExplainContext,
): Section {
  if (used === undefined) return { title: name, lines: [] };
  const order = [...used.exchanges].sort(
    (a, b) => Number(hasAnswered(b, used)) - Number(hasAnswered(a, used)),
  );
  return {
    title: `${name} (coordinator ${used.coordinator}, started at ${timeOf(used.time, context)})`,
    lines: order.map((part) => {
      const notes = [
        part.home && `fallback for ${part.home}`,
        !hasAnswered(part, used) && 'not used',
      ];
      const note = notes.filter(Boolean).join(', ') || undefined;
      return describeReplicaExchange(part, used, read, context, note);
    }),
  };
}
