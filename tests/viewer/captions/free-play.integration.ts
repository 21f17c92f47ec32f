import { readFileSync } from 'node:fs';
import { nodeName } from '../../../src/host/base/address';
import { buildColumns } from '../../../src/viewer/data/event-columns';
import { NotableEvents } from '../../../src/viewer/data/notable-events';
import type { Claim } from '../../../src/viewer/worker/captions/claim';
import { Narrator } from '../../../src/viewer/worker/captions/narrator';
import { scriptedResults } from '../../../src/viewer/worker/captions/scripted-results';
import { scaledTrials, sweep } from '../../support/trials';
import { viewedRun } from '../worker/viewed-run';
import { isReachable, isTrue, ownersOf, type Scene } from './claim-checks';
import { clickAtRandom } from './random-clicks';
import { Truth } from './truth';

const lesson = (name: string) => readFileSync(`testcases/lessons/${name}.yaml`, 'utf8');
const QUORUMS = lesson('4-quorums');
const STABILIZATION = lesson('3-stabilization');
const withStore = (settings: string) => QUORUMS.replace('timeout: 2s', `timeout: 2s, ${settings}`);
const withProtocol = (name: string) => STABILIZATION.replace('{ fail: 3s, remove: 6s }', name);

const SCENARIOS: Readonly<Record<string, string>> = {
  gossip: lesson('1-gossip'),
  hashing: lesson('2-hashing'),
  stabilization: STABILIZATION,
  quorums: QUORUMS,
  swim: withProtocol('swim').replace('300ms', '100ms'),
  phi: withProtocol('phi'),
  loss: STABILIZATION.replace('300ms', '300ms, loss: 10%'),
  'one-way partition': QUORUMS.replace('for: 3s', 'oneWay: true, for: 20s'),
  'pending replicas': QUORUMS.replace('tokens: 1', 'tokens: 1, pending: inflate'),
  repair: withStore('hints: {}, antiEntropy: { every: 5s }, readRepair: async'),
  sloppy: withStore('hints: {}, quorum: sloppy'),
  atomic: withStore('atomic: true, clock: hybrid').replace(
    'tokens: 1',
    'tokens: 1, pending: slot, streamFrom: replaced, epochCheck: on',
  ),
  clients: QUORUMS.replace('workload:', 'workload:\n  clients: 2\n  keys: 3\n  thinkTime: 2s'),
  production: 'duration: 20s\ncluster: { nodes: 4, preset: production }\n',
  'vector clocks': withStore('clock: vector'),
};
const PINNED = ['gossip', 'hashing', 'stabilization', 'quorums', 'swim', 'loss'];
/** Replaying a node's table is slow, so only some of the gossip is checked. */
const MESSAGE_STRIDE = 37;
/** The ticks after which a node that has not joined needs a reason. */
const JOIN_TICKS = 25_000;

/** Whether a claim can be the cause of a failure. */
function isReason(claim: Claim): boolean {
  if (claim.kind === 'condition') return claim.state !== 'up' || claim.isCut;
  if (claim.kind === 'answers') return claim.answers.some(({ refusal }) => refusal !== undefined);
  if (claim.kind === 'replicas') return claim.quorum !== undefined;
  return ['holders', 'deleted', 'messagesLost', 'late', 'timedOut'].includes(claim.kind);
}

/** Returns the nodes that cannot join, and of which a caption says nothing. */
function unexplainedJoins({ scenario, truth, now, event }: Scene, claims: readonly Claim[]) {
  const frame = truth.after(now);
  if (frame.events > now || event.time === 0) return [];
  const recent = truth.upTo(now).filter(({ time }) => time >= event.time - JOIN_TICKS);
  const introducers = scenario.cluster.membership.introducers.map(nodeName);
  return Object.entries(frame.nodes).flatMap(([node, { state, view }]) => {
    const isAlone = view.length === 1 && !introducers.some((n) => isReachable(frame, n, node));
    const isOffRing = recent.every(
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

function problemsOf(text: string): string[] {
  const { history, run, timers } = viewedRun(text);
  const { scenario } = run;
  const narrator = new Narrator(history, run, timers);
  const truth = new Truth(scenario);
  const columns = buildColumns(history);
  const problems: string[] = [];
  const check = (narrate: number, until: number) => {
    const event = history.at(narrate)!;
    const scene = { scenario, history, truth, event, now: Math.max(narrate, until) + 1 };
    const claims = narrator.claimsOf({ narrate, until });
    const wrong = claims.filter((claim) => !isTrue(claim, scene)).map((c) => `false: ${c.kind}`);
    const isEnd = event.kind === 'completed' || event.kind === 'answered';
    const isMiss = isEnd && event.client !== 0 && ['no such key', 'exists'].includes(event.reason);
    if (isEnd && event.outcome !== 'ok' && !isMiss) {
      const joins = claims.findIndex(({ kind }) => kind === 'alone' || kind === 'offRing');
      if (!claims.slice(0, joins < 0 ? undefined : joins).some(isReason)) wrong.push('no reason');
    }
    if (until === narrate && !['invoked', 'asked'].includes(event.kind))
      wrong.push(...unexplainedJoins(scene, claims).map((node) => `silent about ${node}`));
    if (wrong.length === 0) return;
    const { what, why } = narrator.tell({ narrate, until });
    problems.push(`${wrong.join(', ')} (event ${event.id}): ${what} ${why}`);
  };
  const notable = new NotableEvents(columns);
  for (let i = notable.step(0, 1); i !== undefined; i = notable.step(i + 1, 1)) {
    const end = columns.end[i]!;
    check(i, i);
    if (end > i) check(i, Math.max(i, truth.before(end + 1).events - 1));
  }
  const messages = history.where({ kind: 'sent' }).map(({ id }) => id - 1);
  for (const i of messages.toSorted((a, b) => columns.end[a]! - columns.end[b]!))
    if (columns.key[i] !== 0 || i % MESSAGE_STRIDE === 0) check(i, columns.end[i]!);
  for (const [i, { text: note }] of scriptedResults(history, run).entries()) {
    const { operation, key, value } = run.plan.operations[i]!;
    const isStored = truth.frames.some(({ nodes }) =>
      Object.values(nodes).some(({ records }) => records[key]?.value === value),
    );
    if (operation === 'put' && note.includes('failed') && isStored) problems.push(`false: ${note}`);
  }
  return problems;
}

const names = sweep(
  PINNED,
  Object.keys(SCENARIOS).filter((name) => !PINNED.includes(name)),
);
const seeds = Array.from({ length: scaledTrials(12, 2) }, (_, i) => String(i + 1));

test.each(names.flatMap((name) => seeds.map((seed) => [name, seed])))(
  'captions are true and give reasons after random clicks: %s, seed %s',
  (name, seed) => {
    const text = clickAtRandom(SCENARIOS[name]!, `${name} ${seed}`);
    const problems = problemsOf(text);
    expect(problems.length === 0 ? [] : [...problems, text.replace(/^#.*\n/gm, '')]).toEqual([]);
  },
);
