/** Validates a fault plan against its cluster. */

import {
  type FieldRange,
  isFraction,
  isPerOccurrence,
  numberIn,
  withNumbers,
} from '../values/field-ranges';
import { type Action, type FaultStep, type Target, targetsOf } from '../model/fault-plan';
import { isServer } from '../sections/apps';
import type { Zones } from '../sections/zones';
import { hasEffect, isHealable, isSeries, kindOf, traitsOf } from '../model/fault-traits';
import { healableIds, parentStepOf } from '../model/step-ids';
import { type Address, isClient, nodeName } from '../../host/base/address';
import { isMessageName } from '../../host/base/segment';
import { RING_SIZE } from '../../hash-table/ring/placement/course-hash';
import type { RingSettings } from '../../hash-table/ring/placement/ring-settings';
import { hasWal, type StorageOptions } from '../../hash-table/storage/storage-options';
import type { StoreOptions } from '../../hash-table/store/store-options';
import type { MembershipOptions } from '../../membership/core/parameters';
import { customProtocolOf } from '../../membership/protocols';
import { clusterNodeMessages } from '../../node/cluster/catalogs';
import { nodeMessages } from '../../node/node';
import { eventKindsOf } from '../model/event-pattern';
import { type ErrorLocation, itemAt, withDetail } from '../../common/field-location';
import { InputError, quoteInput, truncateInput } from '../../common/input-error';
import { suggestName } from '../../common/nearest-word';
import { requireBetween, type Hosts, requireHosts, requireNodes } from './assertions';
import { requireDataStep, requireOperationFilter } from './store-steps';
import { requireDelay } from './network';
import { requireInteger, type Validator } from '../../common/validators';
import { type Faults, faults } from '../generated/validators';
import { storeBehind, type StoreReference } from '../../plugins/running/attached-store';
import { TICKS_MAX } from '../../common/quantities';
import { actionsOf, hasPluginDisk, pluginEventsOf, usesTcp } from '../model/cluster-plugins';

interface Limits extends Hosts {
  readonly preset?: 'production' | undefined;
  /** The clients that run `apps`. */
  readonly apps?: readonly Address[];
  readonly zones?: Zones | undefined;
  readonly hasCpu?: boolean;
  /** Whether the workload has clients. */
  readonly hasLoad?: boolean;
  readonly durationTicks: number;
  readonly membership: MembershipOptions;
  readonly store?: StoreOptions | undefined;
  readonly customStore?: StoreReference | undefined;
  readonly ring: RingSettings;
  readonly storage: StorageOptions | undefined;
}

/** Maximum number of times that one fault step may repeat. */
const OCCURRENCES_MAX = 100_000;

/** @throws InputError for the first invalid step, naming its id and field */
export function requireFaults(steps: readonly FaultStep[], limits: Limits): void {
  const ids = new Set<string>();
  for (const [index, step] of steps.entries()) {
    const { id } = step;
    if (ids.has(id)) {
      const twice = JSON.stringify(truncateInput(id));
      throw new InputError('faults', `two steps have the id ${twice}`);
    }
    ids.add(id);
    const place = itemAt('faults', truncateInput(id), index);
    for (const range of step.ranges ?? []) requireRange(place, range, step);
    for (const extreme of extremesOf(step)) {
      requireTrigger(place, extreme, limits);
      requireAction(place, extreme, limits);
    }
  }
}

function requireRange(place: ErrorLocation, range: FieldRange, step: FaultStep): void {
  const { field, low, high } = range;
  const name = field.join('.');
  if (!isPerOccurrence(range) || numberIn(step, field) === undefined) {
    throw new InputError(
      withDetail(place, 'ranges'),
      `${quoteInput(name)} is not a number that can be sampled per occurrence`,
    );
  }
  if (isFraction(range)) requireBetween(withDetail(place, name), low, -Infinity, high);
  else for (const end of [low, high]) requireInteger(withDetail(place, name), end, low, high);
}

/**
 * Returns copies of a fault step with its `low..high` ranges set to their lower or upper ends. If
 * all copies are valid, the step is valid for any sampled values.
 */
function extremesOf(step: FaultStep): FaultStep[] {
  const { ranges = [] } = step;
  if (ranges.length === 0) return [step];
  const least = withNumbers(step, ranges, ({ low }) => low);
  const most = withNumbers(step, ranges, ({ high }) => high);
  // Also set each range to its upper end while the others stay low. This catches violations of
  // rules between fields, such as min <= max.
  return [least, most, ...ranges.map((range) => withNumbers(least, [range], ({ high }) => high))];
}

/**
 * Validates the references between fault steps.
 * @throws InputError if a `heal` step refers to no healable step, or a step's id collides with
 * an id derived from another step
 */
export function requireStepReferences(steps: readonly FaultStep[]): void {
  const changes = steps.filter((step) => isHealable(step));
  const ids = new Set(changes.map(({ id }) => id));
  // Collect the ids that a `heal` step may name. A saved run lists each repetition as its own step,
  // such as `cut #2`, and `heal: cut` must still match it.
  const healable = new Set(changes.flatMap(({ id }) => healableIds(id)));
  for (const step of steps) {
    if (!('heal' in step) || healable.has(step.heal)) continue;
    if (healableIds(step.heal).some((name) => ids.has(name))) continue;
    const problem = `no partition, link, slow or surge has the id ${quoteInput(step.heal)}`;
    throw new InputError(itemAt('faults', step.id), problem);
  }
  const byId = new Map(steps.map((step) => [step.id, step]));
  for (const { id } of steps) {
    const maker = parentStepOf(id, byId);
    if (maker === undefined) continue;
    const problem = `the id ${quoteInput(id)} is reserved for a step derived from this one`;
    throw new InputError(itemAt('faults', maker.id), problem);
  }
}

function requireTrigger(place: ErrorLocation, step: FaultStep, limits: Limits): void {
  const { durationTicks } = limits;
  const last = durationTicks - 1;
  if ('at' in step) requireInteger(withDetail(place, 'at'), step.at, 0, last);
  else if ('every' in step) {
    requireInteger(withDetail(place, 'every'), step.every, 1, TICKS_MAX);
    requireInteger(withDetail(place, 'first'), step.first, 0, last);
    requireInteger(withDetail(place, 'last'), step.last, step.first, last);
    const count = Math.floor((step.last - step.first) / step.every) + 1;
    requireInteger(withDetail(place, 'number of occurrences'), count, 1, OCCURRENCES_MAX);
  } else {
    const { kind, node, member, messages } = step.when;
    requireEvent(withDetail(place, 'when'), kind, limits);
    requireHosts(
      withDetail(place, 'when'),
      [node, member].filter((each) => each !== undefined),
      limits,
    );
    if (messages !== undefined && kind !== 'sent')
      throw new InputError(withDetail(place, 'when.messages'), 'applies only with `event: sent`');
    if (messages?.length === 0)
      throw new InputError(withDetail(place, 'when.messages'), 'list at least one message kind');
    requireMessages(withDetail(place, 'when.messages'), messages ?? [], limits);
    const { first = 0 } = step;
    requireInteger(withDetail(place, 'first'), first, 0, last);
    requireInteger(withDetail(place, 'last'), step.last ?? last, first, last);
    requireInteger(withDetail(place, 'after'), step.after, 1, TICKS_MAX);
    requireInteger(withDetail(place, 'times'), step.times, 1, OCCURRENCES_MAX);
  }
}

function requireEvent(place: ErrorLocation, kind: string, limits: Limits): void {
  const known = eventKindsOf(pluginEventsOf(limits));
  if (known.includes(kind)) return;
  throw new InputError(place, `unknown event ${quoteInput(kind)}, ${suggestName(kind, known)}`);
}

function requireAction(place: ErrorLocation, step: FaultStep, limits: Limits): void {
  const { preset, on } = traitsOf(step);
  if (preset && limits.preset === undefined)
    throw new InputError(place, 'this fault needs `preset: production` under `cluster`');
  if ('slow' in step && limits.hasCpu !== true)
    throw new InputError(
      place,
      '`slow` needs nodes with a limited speed; add `cpu: { perMessage: 1ms }` under `cluster`',
    );
  if ('surge' in step && limits.hasLoad !== true)
    throw new InputError(place, '`surge` needs `clients` under `workload`');
  const clients = { nodes: [], apps: limits.apps ?? [], hosts: limits.clients }[on];
  for (const target of targetsOf(step)) requireTarget(place, target, { ...limits, clients });
  if ('link' in step && step.link.delay !== undefined) {
    requireDelay(withDetail(place, 'link.delay'), step.link.delay);
  }
  const fields = step as unknown as Readonly<Record<string, unknown>>;
  for (const [name, shape] of Object.entries<Validator>(faults[kindOf(step)]))
    shape(fields[name], withDetail(place, name));
  if ('lose' in step) {
    if (!('at' in step))
      throw new InputError(place, '`lose` needs `at`, the tick when the message is sent');
    requireHosts(place, [step.lose.from, step.lose.to], limits);
  } else if ('addOwner' in step) {
    if (step.replaces === step.addOwner) {
      throw new InputError(withDetail(place, 'replaces'), 'a node cannot replace itself');
    }
    if (step.replaces !== undefined && isSeries(step))
      throw new InputError(withDetail(place, 'replaces'), 'needs one new node, not a list');
    requireOwnerChange(place, [...ownersIn(place, step.addOwner), step.replaces, step.by], limits);
  } else if ('removeOwner' in step)
    requireOwnerChange(place, [...ownersIn(place, step.removeOwner), step.by], limits);
  else if ('forceRemove' in step) requireOwnerChange(place, [step.by], limits);
  else if ('leave' in step) requireLeave(place, step);
  else if ('rollingRestart' in step) requireRollingRestart(place, step, limits);
  else if ('crash' in step || 'disk' in step) requireFiles(place, step, limits);
  else if ('act' in step) requireActionName(withDetail(place, 'act'), step.act, actionsOf(limits));
  else if ('upgrade' in step) {
    requireUpgradable(place, step.upgrade, limits);
    if (step.rolling !== true && (step.withinTicks ?? step.maxDowntime) !== undefined)
      throw new InputError(place, '`within` and `maxDowntime` need `rolling: true`');
  } else if ('partition' in step) requireGroups(place, step.partition);
  else if (hasEffect(step, 'data')) requireDataStep(place, step, limits);
  else if ('link' in step) {
    requireMessages(withDetail(place, 'messages'), step.messages ?? [], limits);
    if (step.operations)
      requireOperationFilter(withDetail(place, 'operations'), step.operations, limits);
  } else if (!hasEffect(step, 'up', 'pause', 'resume', 'load', 'heal', 'admin'))
    kindOf(step) satisfies 'stop' | 'clock' | 'burst' | 'interrupt';
}

function requireLeave(place: ErrorLocation, { leave, restartAfter }: Faults['leave']): void {
  if (restartAfter !== undefined && 'nodes' in leave && new Set(leave.nodes.map(isClient)).size > 1)
    throw new InputError(place, 'with `restartAfter`, give nodes and apps separate steps');
}

function requireRollingRestart(
  place: ErrorLocation,
  { rollingRestart: target, byZone, waitToStopTicks }: Faults['rollingRestart'],
  { zones, preset, programs = [] }: Limits,
): void {
  if (waitToStopTicks !== undefined && preset === undefined)
    throw new InputError(withDetail(place, 'waitToStop'), 'needs `preset: production`');
  if (waitToStopTicks !== undefined && byZone === true)
    throw new InputError(
      withDetail(place, 'waitToStop'),
      'cannot be combined with `byZone`, because each node answers only for itself',
    );
  if (byZone === true && zones === undefined)
    throw new InputError(withDetail(place, 'byZone'), 'needs `zones` under `cluster`');
  if (!('nodes' in target)) return;
  if (target.nodes.length === 0) throw new InputError(place, 'list at least one node or server');
  const servers = programs.flatMap(({ app, address }) => (isServer(app) ? address : []));
  if (target.nodes.some((host) => isClient(host) && !servers.includes(host)))
    throw new InputError(place, '`rollingRestart` applies only to nodes and servers');
}

/** @throws InputError if a list of owners is empty or names a node twice */
function ownersIn(place: ErrorLocation, given: Address | readonly Address[]): Address[] {
  const owners = [given].flat();
  if (owners.length === 0) throw new InputError(place, 'list at least one node');
  const twice = owners.find((node, i) => owners.indexOf(node) < i);
  if (twice !== undefined) throw new InputError(place, `${nodeName(twice)} is listed twice`);
  return owners;
}

function requireUpgradable(place: ErrorLocation, target: Target, limits: Limits): void {
  const { programs = [] } = limits;
  const ready = programs.flatMap(({ app, address }) => (app.upgrade === undefined ? [] : address));
  const named = 'nodes' in target ? target.nodes : [];
  if (ready.length > 0 && named.every((host) => ready.includes(host))) return;
  throw new InputError(place, '`upgrade` applies only to servers whose app has an `upgrade` file');
}

export function requireActionName(place: ErrorLocation, name: string, known: string[]): void {
  if (known.length === 0) throw new InputError(place, 'needs a `protocol` that defines `actions`');
  if (known.includes(name)) return;
  throw new InputError(place, `unknown action ${quoteInput(name)}, ${suggestName(name, known)}`);
}

/** @throws InputError for an unknown message kind */
function requireMessages(
  place: ErrorLocation,
  named: readonly string[],
  { membership, customStore, preset }: Limits,
): void {
  const plugins = [
    customProtocolOf(membership)?.messages,
    storeBehind(customStore)?.messages.catalog,
  ];
  const own = plugins.flatMap((catalog) => catalog?.kinds() ?? []);
  const builtIn = preset === undefined ? nodeMessages : clusterNodeMessages;
  const known = [...builtIn.kinds(), ...own].map(({ name }) => name);
  const unknown = named.find((name) => !isMessageName(name, known));
  if (unknown === undefined) return;
  const asked = JSON.stringify(truncateInput(unknown));
  throw new InputError(place, `unknown message kind ${asked}, ${suggestName(unknown, known)}`);
}

/** Validates an `addOwner` or `removeOwner` step. Both require the `operator` ring policy. */
function requireOwnerChange(
  place: ErrorLocation,
  named: readonly (Address | undefined)[],
  { nodes, ring }: Limits,
): void {
  requireNodes(
    place,
    named.filter((node) => node !== undefined),
    nodes,
  );
  if (ring.policy === 'operator') return;
  throw new InputError(place, 'changing owners needs the `operator` ring policy');
}

/** Validates the options of crash and disk faults, some of which need a write-ahead log. */
function requireFiles(
  place: ErrorLocation,
  step: Extract<Action, { readonly crash: Target } | { readonly disk: Target }>,
  limits: Limits,
): void {
  const { storage, customStore } = limits;
  const ofFiles =
    'crash' in step
      ? { unsynced: step.unsynced }
      : {
          rot: step.rot,
          slowSyncTicks: step.slowSyncTicks,
          fails: step.fails?.find((error) => error === 'sync'),
        };
  const asked = Object.entries(ofFiles).find(
    // A power failure also differs from a crash in that it resets no connection.
    ([key, value]) => value !== undefined && !(key === 'unsynced' && usesTcp(limits)),
  );
  const named = targetsOf(step).flatMap((target) => ('nodes' in target ? target.nodes : []));
  const programs = (limits.programs ?? []).map(({ address }) => address);
  const diskless = named.find((each) => isClient(each) && !programs.includes(each));
  if ('disk' in step && diskless !== undefined)
    throw new InputError(place, `${nodeName(diskless)} has no disk; give its app a \`name\``);
  if (limits.nodes === 0 || named.some((each) => programs.includes(each))) {
    if ('rot' in step)
      throw new InputError(withDetail(place, 'rot'), 'applies only to the built-in store');
  } else if (customStore !== undefined || (hasPluginDisk(limits) && !hasWal(storage))) {
    if (asked?.[0] === 'rot')
      throw new InputError(withDetail(place, 'rot'), 'applies only to the built-in store');
    if (asked !== undefined && !hasPluginDisk(limits)) {
      const why = `needs a disk, but the custom store ${customStore!.name} declares no \`records\` and writes no files`;
      throw new InputError(withDetail(place, asked[0]), why);
    }
  } else if (asked !== undefined && !hasWal(storage)) {
    const why = "needs storage: { kind: 'log' }, because memory storage has no files";
    throw new InputError(withDetail(place, asked[0]), why);
  }
  if (!('disk' in step)) return;
  if (storage?.kind !== 'lsm' && (step.stallTicks !== undefined || step.rot === 'table')) {
    const why = "needs storage: { kind: 'lsm' }, because other storage has no table";
    throw new InputError(withDetail(place, step.rot === 'table' ? 'rot' : 'stallTicks'), why);
  }
  if (step.restartAfter !== undefined && (step.fails ?? step.full) === undefined) {
    throw new InputError(withDetail(place, 'restartAfter'), 'applies only with `fails` or `full`');
  }
  if (step.bytes === undefined) return;
  if (step.rot === undefined)
    throw new InputError(withDetail(place, 'bytes'), 'applies only with `rot`');
  if (step.rot === 'table')
    throw new InputError(withDetail(place, 'bytes'), 'does not apply to `rot: table`');
  const [from, to] = step.bytes;
  requireInteger(withDetail(place, 'bytes'), to, from, TICKS_MAX);
}

function requireGroups(place: ErrorLocation, groups: readonly Target[]): void {
  if (groups.length < 2) throw new InputError(place, 'a partition needs at least two groups');
  const taken = new Set<Address>();
  for (const group of groups) {
    const named = 'nodes' in group ? group.nodes : [];
    const twice = named.find((node) => taken.has(node));
    if (twice !== undefined) throw new InputError(place, `${nodeName(twice)} is in two groups`);
    for (const node of named) taken.add(node);
  }
}

function requireServers(
  place: ErrorLocation,
  listed: true | readonly Address[],
  { programs = [], clients }: Limits,
): void {
  const servers = programs.flatMap(({ app, address }) => (isServer(app) ? address : []));
  if (servers.length === 0)
    throw new InputError(place, 'needs servers under `apps`; select a node with `nodeOf`');
  if (!servers.some((server) => clients.includes(server)))
    throw new InputError(place, 'selects a server, but this fault needs a node such as n3');
  if (listed !== true && (listed.length === 0 || listed.some((each) => !servers.includes(each))))
    throw new InputError(place, 'must be `true` or a list of servers, without clients or nodes');
}

function requireTarget(place: ErrorLocation, target: Target, limits: Limits): void {
  const { nodes, ring } = limits;
  if ('nodes' in target) requireHosts(place, target.nodes, limits);
  const servers = limits.programs?.filter(({ app }) => isServer(app)).length ?? 0;
  if ('random' in target)
    requireInteger(withDetail(place, 'random'), target.random, 1, nodes || servers);
  if ('busiest' in target) requireServers(withDetail(place, 'busiest'), target.busiest, limits);
  if ('replicas' in target)
    requireInteger(withDetail(place, 'replicas'), target.replicas, 1, nodes);
  if ('nodeOf' in target) requireEvent(withDetail(place, 'nodeOf'), target.nodeOf, limits);
  if (!('slots' in target)) return;
  if (ring.hash !== 'course') {
    throw new InputError(
      withDetail(place, 'slots'),
      'applies only with the `course` hash; list the nodes instead',
    );
  }
  for (const slot of target.slots)
    requireInteger(withDetail(place, 'slots'), slot, 0, RING_SIZE - 1);
}
