/** Compares the captions of a run with the state of a second simulation. */

import { groups } from 'd3-array';
import { nodeName } from '../../../src/host/base/address';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { buildColumns } from '../../../src/viewer/data/event-columns';
import { NotableEvents } from '../../../src/viewer/data/notable-events';
import type { Claim } from '../../../src/viewer/worker/captions/claim';
import { Narrator } from '../../../src/viewer/worker/captions/narrator';
import { scriptedResults } from '../../../src/viewer/worker/captions/scripted-results';
import { viewedRun } from '../worker/viewed-run';
import { isReachable, isTrue, ownersOf, type Scene } from './claim-checks';
import { Truth } from './truth';

/** Replaying a node's table is slow, so only some of the gossip is checked. */
const MESSAGE_STRIDE = 37;
/** The ticks after which a node that has not joined needs a reason. */
const JOIN_TICKS = 25_000;

/** These reasons need no other. */
const REFUSALS = ['exists', 'mismatch', 'not an integer'];

type Classified = Partial<Record<'kind' | 'type' | 'operation' | 'outcome' | 'reason', string>> & {
  readonly command?: { readonly name: string };
};

/** Whether a claim can be the cause of a failure. */
function isReason(claim: Claim): boolean {
  if (claim.kind === 'condition') return claim.state !== 'up' || claim.isCut;
  if (claim.kind === 'answers')
    return claim.answers.some(({ refusal, isHint }) => refusal !== undefined || isHint);
  if (claim.kind === 'replicas') return claim.quorum !== undefined;
  return ['holders', 'deleted', 'messagesLost', 'linksCut', 'late', 'timedOut'].includes(
    claim.kind,
  );
}

/** Returns the nodes that cannot join, and of which a caption says nothing. */
function unexplainedJoins({ scenario, truth, now, event }: Scene, claims: readonly Claim[]) {
  const frame = truth.after(now);
  if (frame.events > now || event.time === 0) return [];
  const recent = truth.upTo(now, event.time - JOIN_TICKS);
  const introducers = scenario.cluster.membership.introducers.map(nodeName);
  return Object.entries(frame.nodes).flatMap(([node, { state, view }]) => {
    const isAlone = view.length === 1 && !introducers.some((n) => isReachable(frame, n, node));
    const isOffRing =
      scenario.cluster.store !== undefined &&
      recent.every(
        (then) =>
          then.nodes[node]!.state === 'up' &&
          Object.keys(then.nodes).every((each) => !ownersOf(then, each).includes(node)),
      );
    const isExplained = claims.some(
      (claim) => (claim.kind === 'alone' || claim.kind === 'offRing') && claim.nodes.includes(node),
    );
    return state === 'up' && (isAlone || isOffRing) && !isExplained ? [node] : [];
  });
}

/** @param alikeMax how many events to check among those of one kind, type and result */
export function problemsOf(scenario: Scenario, seed: string, alikeMax = Infinity): string[] {
  const { history, run, timers } = viewedRun(scenario, seed);
  const narrator = new Narrator(history, run, timers);
  const truth = new Truth(scenario, seed);
  const columns = buildColumns(history);
  const problems: string[] = [];
  const check = (narrate: number, until: number) => {
    const event = history.at(narrate)!;
    const scene = { scenario, history, truth, event, now: Math.max(narrate, until) + 1 };
    const claims = narrator.claimsOf({ narrate, until });
    const wrong = claims.filter((claim) => !isTrue(claim, scene)).map((c) => `false: ${c.kind}`);
    const isEnd = event.kind === 'completed' || event.kind === 'answered';
    const isMiss =
      isEnd &&
      (event.reason === 'no such key'
        ? event.client !== 0 || event.operation !== 'read'
        : REFUSALS.includes(event.reason));
    if (isEnd && event.outcome !== 'ok' && !isMiss) {
      const joins = claims.findIndex(({ kind }) => kind === 'alone' || kind === 'offRing');
      if (!claims.slice(0, joins < 0 ? undefined : joins).some(isReason)) wrong.push('no reason');
    }
    if (until === narrate && !['invoked', 'asked'].includes(event.kind))
      wrong.push(...unexplainedJoins(scene, claims).map((node) => `silent about ${node}`));
    const { what, why } = narrator.tell({ narrate, until });
    if (/\b(n\d+) stored a copy of .* from \1\b/.test(what)) wrong.push('a copy from itself');
    if (wrong.length > 0) problems.push(`${wrong.join(', ')} (event ${event.id}): ${what} ${why}`);
  };
  const sample = (indexes: readonly number[]) =>
    groups(indexes, (i) => {
      const { kind, type, operation, outcome, reason, command } = history.at(i) as Classified;
      const fate = columns.kind[columns.end[i]!];
      return [kind, type, operation, outcome, reason, command?.name, fate].join();
    }).flatMap(([, alike]) =>
      alike.filter((_, i) => i % Math.ceil(alike.length / alikeMax || 1) === 0),
    );
  const notable = new NotableEvents(columns);
  const captioned = [];
  for (let i = notable.step(0, 1); i !== undefined; i = notable.step(i + 1, 1)) captioned.push(i);
  for (const i of sample(captioned)) {
    const end = columns.end[i]!;
    check(i, i);
    if (end > i) check(i, Math.max(i, truth.before(end + 1).events - 1));
  }
  const messages = history
    .where({ kind: 'sent' })
    .map(({ id }) => id - 1)
    .filter((i) => columns.key[i] !== 0 || i % MESSAGE_STRIDE === 0);
  for (const i of sample(messages).sort((a, b) => columns.end[a]! - columns.end[b]!))
    check(i, columns.end[i]!);
  for (const [i, { text: note }] of scriptedResults(history, run).entries()) {
    const { operation, key, value } = run.plan.operations[i]!;
    const isStored = truth.frames.some(({ nodes }) =>
      Object.values(nodes).some(({ records }) => records[key]?.value === value),
    );
    if (operation === 'put' && note.includes('failed') && isStored) problems.push(`false: ${note}`);
  }
  return problems;
}
