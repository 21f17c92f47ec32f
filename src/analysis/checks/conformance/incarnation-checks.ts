/** The rules of `conforms` about boots and departures. */

import {
  pass,
  type PendingProblem,
  type RawVerdict,
  reportPendingProblems,
  reportProblem,
} from '../../../history/verdict';
import type { ViewTracker } from '../membership/view-tracker';
import { nodeName } from '../../../host/base/address';
import type { EventSink, ViewFor } from '../../../host/base/events';

/** Checks that a given node is never suspected. */
export class Unsuspected implements EventSink {
  readonly kinds = ['suspected'] as const;
  private readonly evidence: number[] = [];

  constructor(private readonly subject: number) {}

  on({ id, data }: ViewFor<Unsuspected>): void {
    if (data.member === this.subject) this.evidence.push(id);
  }

  verdict(): RawVerdict {
    const who = nodeName(this.subject);
    const count = this.evidence.length;
    if (count === 0) return pass('unsuspected', `no node suspected ${who}`);
    const often = count === 1 ? 'once' : `${count} times`;
    return reportProblem(
      'unsuspected',
      'fail',
      'suspected',
      `${who} was suspected ${often}`,
      this.evidence,
    );
  }
}

/** Checks that old gossip does not bring back a node that is down, at an observer that removed it. */
export class StaysRemoved implements EventSink {
  readonly kinds = ['started', 'crashed', 'stopped', 'removed', 'left', 'joined'] as const;
  /** For each node that is down, the observers that have removed it since they and it last started. */
  private readonly removers = new Map<number, Set<number>>();
  private revival: RawVerdict | undefined;

  on({ kind, id, node, data }: ViewFor<StaysRemoved>): void {
    if (kind === 'started') {
      this.removers.delete(node);
      for (const observers of this.removers.values()) observers.delete(node);
    } else if (kind === 'crashed' || kind === 'stopped') this.removers.set(node, new Set());
    else if (kind !== 'joined') this.removers.get(data.member)?.add(node);
    else if (this.removers.get(data.member)?.has(node) === true) {
      const problem = `${nodeName(node)} removed ${nodeName(data.member)}, and added it again while it was still down`;
      this.revival ??= reportProblem('staysRemoved', 'fail', 'revived', problem, [id]);
    }
  }

  verdict(): RawVerdict {
    return this.revival ?? pass('staysRemoved', 'no node that was down came back into a view');
  }
}

/** Checks that every live node is in its own view. */
export function checkSelfJoined(views: ViewTracker): RawVerdict {
  const node = views.up().find((each) => !views.boots.get(each)!.view.has(each));
  if (node === undefined) return pass('selfJoined', 'every node is in its own view');
  const problem = `${nodeName(node)} is missing from its own view`;
  return reportProblem('selfJoined', 'fail', 'missingSelf', problem, [
    views.boots.get(node)!.changedBy,
  ]);
}

/**
 * Checks that every live node eventually learns of the latest restart of each member.
 * @param decidedAt the shortest run in which it must have
 */
export function checkRestartsKnown(views: ViewTracker, now: number, decidedAt: number): RawVerdict {
  const problems: PendingProblem[] = [];
  for (const observer of views.up()) {
    const { view, startedAt } = views.boots.get(observer)!;
    for (const [member, since] of view) {
      const life = views.boots.get(member);
      if (life === undefined || life.failedAt !== undefined) continue;
      if (since >= life.startedAt || startedAt >= life.startedAt) continue;
      const description = `${nodeName(observer)} never learned that ${nodeName(member)} restarted`;
      const problem = { code: 'missedRestart', member, nodes: [observer], description };
      problems.push({ ...problem, event: life.changedBy, decidedAt });
    }
  }
  if (problems.length > 0) return reportPendingProblems('presentLives', now, problems);
  return pass('presentLives', 'every node learned of every restart');
}
