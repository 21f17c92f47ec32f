/** Writes an action into a scenario's text as a step, without changing the run before its time. */

import { settleTicksOf } from '../../analysis/measures/settle-time';
import { InputError } from '../../common/input-error';
import { formatDuration } from '../../common/time-format';
import { type Address, allNodes, nodeName } from '../../host/base/address';
import { appendItem, quoteScalar, setValue } from '../../scenario/formats/yaml/edit';
import { targetsOf } from '../../scenario/model/fault-plan';
import { workloadClientsOf } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';
import { UniqueIds } from '../../scenario/schema/core/unique-ids';
import { mainSide } from '../data/describe-partition';
import { cutsOf, type TimedAction, whyNoOperations } from './action';
import type { Draft } from './draft';
import { readDraft } from './parse-draft';

export type WrittenAction =
  /** `steps` has the text of each step that was added. */
  { readonly text: string; readonly steps: readonly string[] } | { readonly problem: string };

/** How long a node that is restarted while it is up stays down. */
const DOWNTIME = { micros: 1_000_000, ticks: 10 };

/** @param draft a YAML scenario without errors */
export function writeAction(draft: Draft, action: TimedAction): WrittenAction {
  const scenario = readDraft(draft).scenario!;
  const isOperation = 'key' in action;
  const problem = isOperation ? whyNoOperations(scenario) : whyNoNewNode(scenario, action);
  if (problem !== undefined) return { problem };
  try {
    const list = isOperation ? ['workload', 'operations'] : ['faults'];
    let text = withTimeAfter(draft.text, scenario, action);
    let steps = stepsOf(scenario, action);
    if (action.kind === 'add') {
      text = withNewNode({ ...draft, text }, scenario);
      const { faults } = readDraft({ ...draft, text }).scenario ?? scenario;
      steps = [...partitionSteps({ ...scenario, faults }, action), ...steps];
    }
    for (const step of steps) text = appendItem(text, list, step);
    const error = readDraft({ ...draft, text }).remarks.find(({ isError }) => isError);
    return error === undefined ? { text, steps } : { problem: error.text };
  } catch (error) {
    if (error instanceof InputError) return { problem: error.message };
    throw error;
  }
}

function whyNoNewNode({ faults }: Scenario, { kind, at }: TimedAction): string | undefined {
  const half = faults.find(
    (step) =>
      ('at' in step ? step.at : (step.first ?? 0)) <= at &&
      targetsOf(step).some((target) => 'draw' in target && target.draw === 'half'),
  );
  return kind === 'add' && half !== undefined
    ? `The step "${half.id}" selects half of all nodes, so a new node would change the past. List its nodes instead.`
    : undefined;
}

function stepsOf(scenario: Scenario, action: TimedAction): string[] {
  const at = literal(action.at, scenario);
  return fieldsOf(scenario, action).map((fields) => `{ at: ${at}, ${fields} }`);
}

/** Returns the fields of each step, except for its time. */
function fieldsOf(scenario: Scenario, action: TimedAction): string[] {
  if (action.kind === 'add') return joinFields(scenario);
  if ('key' in action) {
    const { kind, key, value, coordinator } = action;
    const written = kind === 'put' ? `, value: ${quoteScalar(value)}` : '';
    const through = coordinator === undefined ? '' : `, coordinator: ${nodeName(coordinator)}`;
    return [`operation: ${kind}, key: ${quoteScalar(key)}${written}${through}`];
  }
  const { kind, node, cuts, at } = action;
  const name = nodeName(node);
  switch (kind) {
    case 'restart': {
      const { tickMicros } = scenario;
      const ticks = tickMicros === undefined ? DOWNTIME.ticks : DOWNTIME.micros / tickMicros;
      return [`crash: { nodes: ${name}, restartAfter: ${literal(Math.ceil(ticks), scenario)} }`];
    }
    case 'cut': {
      const others = allNodes(scenario.cluster.nodes).filter((each) => each !== node);
      const id = idsOf(scenario).generate(`cut ${name}`);
      return [`id: ${id}, partition: { groups: [${name}, ${listOf(others)}] }`];
    }
    case 'reconnect':
      return cutsOf(node, cuts, at).map(({ id }) => `heal: ${idScalar(id)}`);
    default:
      return [`${kind}: ${name}`];
  }
}

/** Starts a new node, and gives it a place on the ring. */
function joinFields({ cluster }: Scenario): string[] {
  const { nodes, store, ring, preset } = cluster;
  const name = nodeName(nodes + 1);
  // A production node adds itself, and an automatic ring follows the membership.
  const needsStep = store !== undefined && ring.policy === 'operator' && preset === undefined;
  return [`start: ${name}`, ...(needsStep ? [`addOwner: ${name}`] : [])];
}

/**
 * Returns steps that put a new node on the largest side of each partition, which it would otherwise
 * bridge. The partition's own step cannot change, because its event may be in the past.
 * @param scenario has the old nodes, but the steps as they read with the new one, which a zone may include
 */
function partitionSteps(scenario: Scenario, { at, cuts }: TimedAction): string[] {
  const node = scenario.cluster.nodes + 1;
  const ids = idsOf(scenario);
  // The steps for earlier new nodes repeat a partition, and must not be repeated in turn.
  const coveredUntil = new Map<string, number>();
  return cuts.flatMap(({ id, sides, oneWay = false, from, to }) => {
    const step = scenario.faults.find((each) => each.id === id);
    const targets = step === undefined ? [] : targetsOf(step);
    if (targets.some((target) => 'nodes' in target && target.nodes.includes(node))) return [];
    // The new node may change the time of a trigger, or the nodes of a random draw.
    const isFixed = step && 'at' in step && targets.every((target) => 'nodes' in target);
    if (from >= at && isFixed !== true) return [];
    const main = mainSide(sides);
    const shape = JSON.stringify([oneWay, sides.map((side) => side === main || side)]);
    if (to <= (coveredUntil.get(shape) ?? 0)) return [];
    coveredUntil.set(shape, to);
    const start = Math.max(at, from);
    const groups = sides.map((side) => listOf(side === main ? [...side, node] : side));
    const options = [
      `groups: [${groups.join(', ')}]`,
      ...(oneWay ? ['oneWay: true'] : []),
      ...(to < scenario.durationTicks ? [`for: ${literal(to - start, scenario)}`] : []),
    ];
    const ownId = ids.generate(`cut from ${nodeName(node)}`);
    return `{ at: ${literal(start, scenario)}, id: ${ownId}, partition: { ${options.join(', ')} } }`;
  });
}

/** Adds a node that stays down until a step starts it. */
function withNewNode(draft: Draft, { cluster, ...scenario }: Scenario): string {
  const nodes = cluster.nodes + 1;
  const grown = setValue(draft.text, ['cluster', 'nodes'], String(nodes));
  const text = appendItem(grown, ['cluster', 'later'], nodeName(nodes));
  // The default rate at which the nodes start depends on their number.
  const starts = readDraft({ ...draft, text }).scenario?.cluster.starts ?? cluster.starts;
  if (cluster.start === 'converged' || starts.nodes === cluster.starts.nodes) return text;
  const rate = `{ nodes: ${cluster.starts.nodes}, in: ${literal(cluster.starts.ticks, scenario)} }`;
  return setValue(text, ['cluster', 'starts'], rate);
}

/** Lengthens the run if it would end before the action has had its effect. */
function withTimeAfter(text: string, scenario: Scenario, action: TimedAction): string {
  const { cluster, durationTicks, tickMicros } = scenario;
  // The settle time is twice the time to notice a fault and to repair it.
  const needed =
    'key' in action ? 2 * cluster.store!.operationTimeoutTicks : settleTicksOf(scenario) / 2;
  if (action.at + needed < durationTicks) return text;
  const unit = tickMicros === undefined ? DOWNTIME.ticks : Math.ceil(1_000_000 / tickMicros);
  const duration = (Math.floor((action.at + needed) / unit) + 1) * unit;
  const longer = setValue(text, ['duration'], literal(duration, scenario));
  // By default, clients start at once only in a short run.
  return workloadClientsOf(scenario)?.firstTick === 0
    ? setValue(longer, ['workload', 'from'], literal(0, scenario))
    : longer;
}

function idsOf({ faults }: Scenario): UniqueIds {
  const ids = new UniqueIds();
  for (const { id } of faults) ids.reserve(id);
  return ids;
}

/** Leaves out the quotes around words, as in the step that has the id. */
function idScalar(id: string): string {
  return /^\w+( [\w().]+)*$/.test(id) ? id : quoteScalar(id);
}

function listOf(nodes: readonly Address[]): string {
  return `[${nodes.map(nodeName).join(', ')}]`;
}

/** Writes a time as `12.5s`, which is easier to read than `12500ms`. */
function literal(ticks: number, { tickMicros }: Pick<Scenario, 'tickMicros'>): string {
  if (tickMicros === undefined) return formatDuration(ticks, tickMicros);
  return ticks === 0 ? '0s' : formatDuration(ticks, tickMicros).replace(' ', '');
}
