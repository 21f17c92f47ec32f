/** Says for each kind of claim what must hold in the simulator's state for it to be true. */

import { isDeepStrictEqual } from 'node:util';
import type { SimulationEvent } from '../../../src/history/event';
import type { History } from '../../../src/history/history';
import { nodeName } from '../../../src/host/base/address';
import type { Scenario } from '../../../src/scenario/model/scenario';
import type { Claim, Claims, Effect, Happening } from '../../../src/viewer/worker/captions/claim';
import { valuesOf } from '../../../src/viewer/worker/copies';
import type { Frame, Truth } from './truth';

export interface Scene {
  readonly scenario: Scenario;
  readonly history: History;
  readonly truth: Truth;
  /** The subject of the caption. */
  readonly event: SimulationEvent;
  /** The ID of the last event that the caption knows of. */
  readonly now: number;
}

type Nodes = readonly string[];

const isSameSet = (a: Nodes, b: Nodes) => isDeepStrictEqual(a.toSorted(), b.toSorted());
const blocks = ({ nodes }: Frame, a: string, b: string) => nodes[a]?.blocked.includes(b) === true;
const isCut = (frame: Frame, a: string, b: string) => blocks(frame, a, b) || blocks(frame, b, a);
const everyPair = (nodes: Nodes, peers: Nodes, test: (a: string, b: string) => boolean) =>
  nodes.every((a) => peers.every((b) => test(a, b)));

export function isReachable(frame: Frame, node: string, from: string): boolean {
  return frame.nodes[node]!.state === 'up' && !isCut(frame, node, from);
}

export function ownersOf({ nodes }: Frame, node: string): string[] {
  return nodes[node]!.ring?.owners.map(({ address }) => nodeName(address)) ?? [];
}

function replicasOf({ scenario }: Scene, { nodes }: Frame, node: string, key: string): string[] {
  const owners = nodes[node]!.ring?.preferenceList(key, scenario.cluster.store!.replicas) ?? [];
  return owners.map(({ address }) => nodeName(address));
}

/** Returns the ID of the event with which the coordinator began the caption's operation. */
function startOf({ history, event, now }: Scene): number {
  const { client, request } = event as { client: number; request: number };
  return history.where({ kind: 'invoked', client, request }).findLast(({ id }) => id <= now)!.id;
}

/** Returns the coordinator's record of the caption's operation, with the replies so far. */
function callOf({ truth, event, now }: Scene) {
  const { client, request } = event as { client: number; request: number };
  const { events } = truth.after(now);
  const { node, call, accepted } = [...truth.calls.values()].findLast(
    ({ call: { request: id }, opened }) =>
      id.client === client && id.request === request && opened.events <= events,
  )!;
  return { node, call, replies: accepted.filter((each) => each.events <= events) };
}

function hasHappened({ event, members }: Happening, { truth }: Scene): boolean {
  const { id, node = '' } = event;
  const before = truth.before(id).nodes[node];
  const after = truth.after(id).nodes[node];
  if (before === undefined || after === undefined) return true;
  const stateOf = (member: string) => after.table[member]?.state;
  switch (event.kind) {
    case 'started':
      return after.state === 'up' && before.state === (event.boot > 1 ? 'down' : 'not started');
    case 'crashed':
      return after.state === 'down' && before.state !== 'down';
    case 'paused':
    case 'resumed':
      return after.state === (event.kind === 'paused' ? 'paused' : 'up');
    case 'joined':
      return members.every((each) => after.view.includes(each) && !before.view.includes(each));
    case 'removed':
      return members.every((each) => !after.view.includes(each) && before.view.includes(each));
    case 'suspected':
      return members.every((each) => stateOf(each) !== 'alive');
    case 'aliveAgain':
      return members.every((each) => stateOf(each) === 'alive');
    case 'returned':
      return members.every((m) => after.table[m]!.incarnation > before.table[m]!.incarnation);
    case 'copied':
      return after.records[event.key] !== undefined;
    case 'handedOff':
      return after.records[event.key] === undefined;
    default:
      return true;
  }
}

function hasEffect({ kind, object, change }: Effect, to: string, { truth, now }: Scene): boolean {
  if (!(to in truth.after(now).nodes)) return true;
  const before = truth.before(now).nodes[to]!;
  const after = truth.after(now).nodes[to]!;
  if (kind === 'heartbeat' || kind === 'incarnation')
    return isDeepStrictEqual(change, [before.table[object]![kind], after.table[object]![kind]]);
  if (kind === 'joined' || kind === 'removed')
    return after.view.includes(object) === (kind === 'joined');
  if (kind === 'aliveAgain') return after.table[object]!.state === 'alive';
  return kind !== 'suspected' || after.table[object]!.state !== 'alive';
}

/** For a claim that only repeats the fields of the caption's event. */
const repeatsEvent = () => true;

const CHECKS: { [K in keyof Claims]: (claim: Claim<K>, scene: Scene, frame: Frame) => boolean } = {
  happened: hasHappened,
  partition: ({ sides, oneWay, isEnd }, _, frame) =>
    sides.slice(0, oneWay ? 1 : undefined).every((side) => {
      const others = sides.filter((each) => each !== side).flat();
      return everyPair(
        side.map(nodeName),
        others.map(nodeName),
        (a, b) => blocks(frame, a, b) !== isEnd,
      );
    }),
  healed: ({ nodes, peers }, _, frame) => everyPair(nodes, peers, (a, b) => !isCut(frame, a, b)),
  stillCut: ({ nodes, peers }, _, frame) => everyPair(nodes, peers, (a, b) => isCut(frame, a, b)),
  condition: (claim, { truth, now }, frame) =>
    everyPair(claim.nodes, claim.observers, (node, observer) => {
      const holds = (then: Frame) =>
        then.nodes[node]!.state === claim.state &&
        (!['up', 'paused'].includes(claim.state) || isCut(then, node, observer) === claim.isCut);
      if (claim.until === undefined) return holds(frame);
      const frames = truth.upTo(now);
      const since = frames.slice(frames.findLastIndex(holds) + 1);
      const isOver = since.every((then) => isReachable(then, node, observer));
      return frames.some(holds) && since[0]?.time === claim.until && isOver;
    }),

  informant: ({ node }, { history, event }) =>
    history.at(history.at(event.cause - 1)!.cause - 1)!.node === node,
  silence: ({ node, members, limit = 0 }, { truth, now, event }) =>
    members.every((member) => {
      const recent = truth.upTo(now, event.time - limit + 1);
      const rows = recent.map(({ nodes }) => nodes[node]!.table[member]);
      return rows.every((row) => row !== undefined && row.heartbeat === rows[0]!.heartbeat);
    }),
  earlyCheck: (_, { history, event }) =>
    (history.at(event.cause - 1) as { type?: string }).type === 'joinRequest',
  probeFailed: ({ node, members }, { history, truth, event }) =>
    history.at(event.cause - 1)!.kind === 'timer' &&
    members.every((each) => truth.before(event.id).nodes[node]!.table[each]!.state === 'alive'),
  notRefuted: ({ node, members }, { truth, now }) =>
    members.every((each) => truth.before(now).nodes[node]!.table[each]!.state === 'suspected'),
  restarted: ({ members }, { truth, now, event }, frame) =>
    members.every((member) => {
      // The incarnation that the observer knew belongs to an earlier boot.
      const { incarnation } = truth.before(now).nodes[event.node!]!.table[member]!;
      const then = truth.frames.find(
        ({ nodes }) => nodes[member]!.table[member]?.incarnation === incarnation,
      );
      return (then?.nodes[member]!.boot ?? 1) < frame.nodes[member]!.boot;
    }),
  removedElsewhere: ({ members }, { truth, now, event }) =>
    members.every((member) =>
      truth
        .upTo(now)
        .some(({ nodes }) =>
          Object.entries(nodes).some(
            ([name, { table }]) => name !== event.node && table[member]?.state === 'removed',
          ),
        ),
    ),
  alone: ({ nodes, introducers }, { scenario, truth, now }, frame) =>
    nodes.every((node) => {
      const { state, view } = frame.nodes[node]!;
      const all: string[] = scenario.cluster.membership.introducers.map(nodeName);
      // The event may be one of several in a step.
      const isAlone = view.length <= 1 || truth.before(now).nodes[node]!.view.length <= 1;
      const isStuck = introducers.every((each) => !isReachable(frame, each, node));
      return (
        state === 'up' &&
        isAlone &&
        isStuck &&
        isSameSet([...new Set([...all, node])], [...introducers, node])
      );
    }),
  offRing: ({ nodes }, _, frame) =>
    everyPair(
      nodes,
      Object.keys(frame.nodes),
      (node, each) => !ownersOf(frame, each).includes(node),
    ),

  waits: repeatsEvent,
  asks: ({ node, asked }, scene) => {
    const { node: coordinator, call } = callOf(scene);
    return (
      node === coordinator &&
      isSameSet(
        asked,
        call.contacted.map(({ address }) => nodeName(address)),
      )
    );
  },
  answers: ({ quorum, isMinimum, answers, isRead }, scene) => {
    const { call, replies } = callOf(scene);
    const actual = replies.map(({ from, reply }) => ({
      node: nodeName(from),
      values: isRead && reply.ok ? reply.found.flatMap(valuesOf) : [],
      isHint:
        reply.ok &&
        !isRead &&
        scene.scenario.cluster.store!.hints?.countTowardW !== true &&
        call.quorum.targets.some(({ address, home }) => address === from && home),
      refusal: call.acknowledged.includes(from) ? undefined : reply.reason,
    }));
    const { required } = call.quorum;
    const counted = answers.filter(({ refusal, isHint }) => refusal === undefined && !isHint);
    const isShort = (scene.event as { reason?: string }).reason === 'no quorum';
    if (isShort && !isMinimum && counted.length >= quorum) return false;
    return (
      isDeepStrictEqual(answers, actual) && (isMinimum ? quorum <= required : quorum === required)
    );
  },
  newestWins: (_, scene) => {
    const found = callOf(scene).replies.flatMap(({ reply }) => reply.found);
    const newest = Math.max(...found.map(({ version }) => version.timestamp));
    const { value } = scene.event as { value: string };
    return found.some((each) => each.version.timestamp === newest && each.value === value);
  },
  replicas: ({ node, key, replicas, quorum }, scene) => {
    const frame = scene.truth.after(startOf(scene));
    const isFew = quorum === undefined || isSameSet(replicas, ownersOf(frame, node));
    return isFew && isDeepStrictEqual(replicas, replicasOf(scene, frame, node, key));
  },
  holders: ({ key, nodes }, _, frame) =>
    isSameSet(
      nodes,
      Object.keys(frame.nodes).filter((node) => frame.nodes[node]!.records[key]),
    ),
  notAsked: ({ nodes }, scene) =>
    callOf(scene).call.contacted.every(({ address }) => !nodes.includes(nodeName(address))),
  deleted: ({ key }, _, { nodes }) =>
    Object.values(nodes).some(({ records }) => records[key]?.deleted),
  messagesLost: ({ nodes }, { history, now }) =>
    nodes.every((node) =>
      history
        .where({ kind: 'lost' })
        .some((each) => each.id < now && [each.node, each.to].some((end) => end === node)),
    ),
  linksCut: ({ nodes }, scene) =>
    nodes.every((node) =>
      scene.history
        .where({ kind: 'dropped', reason: 'cut' })
        .some((each) => each.id < scene.now && [each.node, each.to].some((end) => end === node)),
    ),
  late: ({ nodes, observer }, scene, frame) =>
    nodes.every((node) => isReachable(frame, node, observer)) &&
    (scene.event.kind === 'answered' ||
      callOf(scene).replies.every(({ from }) => !nodes.includes(nodeName(from)))),
  timedOut: ({ replicas, ticks }, scene, frame) => {
    const { time, node } = scene.history.at(startOf(scene) - 1)!;
    return frame.time - time >= ticks && replicas.every((each) => isReachable(frame, each, node!));
  },
  abandoned: ({ start: { client, request } }, { history }) =>
    history.where({ kind: 'completed', client, request }).length === 0,

  repaired: ({ to }, { truth, now, event }, frame) => {
    const versionIn = ({ nodes }: Frame) => nodes[to]!.records[(event as { key: string }).key];
    return !isDeepStrictEqual(versionIn(truth.before(now)), versionIn(frame));
  },
  moved: (claim, scene) => {
    const { key, observer, node, from, to, event } = claim;
    const rings = scene.truth
      .upTo(scene.now)
      .filter(({ time, nodes }) => time >= event.time && nodes[observer]!.ring !== undefined)
      .map((frame) => replicasOf(scene, frame, observer, key));
    const old = replicasOf(
      scene,
      scene.truth.frames.findLast(({ time }) => time < event.time)!,
      observer,
      key,
    );
    const isMove = from.includes(node) !== to.includes(node) && isDeepStrictEqual(from, old);
    return hasHappened(claim, scene) && isMove && rings.some((each) => isDeepStrictEqual(each, to));
  },
  offeredAgain: hasHappened,

  message: repeatsEvent,
  contents: repeatsEvent,
  lost: repeatsEvent,
  dropped: ({ to, reason, state }, { event, truth }, frame) => {
    if (reason === 'cut') return blocks(frame, event.node!, to);
    // Such a reason, as that of a full queue, only repeats the event.
    if (reason !== 'nobody there') return true;
    const receiver = frame.nodes[to]!;
    const hasRestarted = receiver.boot > truth.after(event.id).nodes[to]!.boot;
    return receiver.state === state && (hasRestarted || !['up', 'paused'].includes(state));
  },
  undelivered: (_, { history, event }) =>
    history.where({ kind: 'delivered', cause: event.id }).length === 0,
  arrives: ({ to, time, effects, isTableKnown }, scene, frame) => {
    const tableIn = ({ nodes }: Frame) =>
      Object.values(nodes[to]!.table).map((row) => row!.state === 'removed' || row);
    const isQuiet = effects.length === 0 && isTableKnown;
    if (isQuiet && !isDeepStrictEqual(tableIn(scene.truth.before(scene.now)), tableIn(frame)))
      return false;
    return time === frame.time && effects.every((effect) => hasEffect(effect, to, scene));
  },
};

export function isTrue<K extends keyof Claims>(claim: Claim<K>, scene: Scene): boolean {
  return CHECKS[claim.kind](claim, scene, scene.truth.after(scene.now));
}
