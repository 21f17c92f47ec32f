/** Names the operations behind each version of one key. A round of consensus can apply several. */

import { joinWithAnd } from '../../common/join-with-and';
import { quoteValue } from '../../common/quote-value';
import { isSameVersion } from '../../hash-table/data/record';
import { isInternalClient } from '../../history/internal-client';
import type { OutcomeEvent, ProposedEvent, SimulationEvent } from '../../history/event';
import type { Version } from '../../host/stored-record';
import type { IdStyle } from '../format/times';
import { isSameOperation } from '../trace/call-graph';
import { describeOperation } from '../format/describe-event';

export class VersionOrigins {
  private readonly rounds: ProposedEvent[] = [];
  private readonly writes: OutcomeEvent[] = [];

  /** @param event a proposal, or the success of a write on a replica or a coordinator */
  add(event: SimulationEvent): void {
    if (event.kind === 'proposed') this.rounds.push(event);
    else this.writes.push(event as OutcomeEvent);
  }

  /** Completes "n1 stored ...", unless no event has reported the version. */
  describe(version: Version, style: IdStyle): string | undefined {
    const repeats = this.repeatsIn(version).map(([, second]) => second);
    const names = this.writesOf(version).map((write) => {
      const who =
        write.client > 0 && !isInternalClient(write.client) ? `client ${write.client}'s` : 'the';
      const value = write.operation === 'delete' ? '' : ` with ${quoteValue(write.value)}`;
      return `${who} ${describeOperation(write, style)}${value}${repeats.includes(write) ? ', again' : ''}`;
    });
    if (names.length > 0) return joinWithAnd(names);
    const round = this.roundOf(version);
    if (round === undefined) return undefined;
    const { after } = round.effects.at(-1) ?? {};
    const value = after === undefined ? 'a tombstone' : quoteValue(after);
    return `${round.changes === 0 ? 'the unchanged key' : value} in a round of ${round.node}`;
  }

  /** Returns each write of a version that had already produced another one, after that first result. */
  repeatsIn(version: Version): (readonly [OutcomeEvent, OutcomeEvent])[] {
    return this.writesOf(version).flatMap((write) => {
      const first = this.writes.find((each) => isSameOperation(each, write))!;
      return isSameVersion(first.version, version) ? [] : [[first, write] as const];
    });
  }

  private writesOf(version: Version): OutcomeEvent[] {
    const all = this.writes.filter((each) => isSameVersion(each.version, version));
    const completed = all.filter(({ kind }) => kind === 'completed');
    // A round also completes the operations that it did not apply.
    const count = this.roundOf(version)?.changes ?? 1;
    return (completed.length > 0 ? completed : all).slice(0, count);
  }

  private roundOf(version: Version): ProposedEvent | undefined {
    return this.rounds.find(({ ballot }) => isSameVersion(ballot, version));
  }
}
