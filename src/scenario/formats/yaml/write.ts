/** Serializes a `Scenario` to YAML that reads back as an equal scenario. */

import { Document, visit } from 'yaml';
import { withNumbers } from '../../values/field-ranges';
import { findIgnoredKeys } from '../../schema/conditions';
import type { FaultStep } from '../../model/fault-plan';
import { nodeName } from '../../../host/base/address';
import { apps as appKeys } from '../../schema/keys/apps';
import { cluster as clusterKeys } from '../../schema/keys/cluster';
import { disk as diskKeys } from '../../schema/keys/disk';
import { writeMembership } from '../../schema/keys/membership';
import { network as networkKeys } from '../../schema/keys/network';
import { schedule as scheduleKeys } from '../../schema/keys/schedule';
import type { Schedule } from '../../sections/schedule';
import { workload as workloadKeys } from '../../schema/keys/workload';
import { propertiesOf } from '../../model/cluster-plugins';
import { hostNamesOf, workloadClientsOf } from '../../model/machines';
import { withStamp } from '../../schema/store-defaults';
import type { Scenario } from '../../model/scenario';
import { writeAddress } from '../../schema/core/scalar-kinds';
import { writeAction } from '../../schema/actions';
import { writeExpectation } from '../../schema/expectations';
import { omitUndefined } from '../../../common/omit-undefined';
import { formatDurationLiteral } from '../../../common/quantities';
import { storeParameters } from '../../schema/keys/store-parameters';
import { storeBehind } from '../../../plugins/running/attached-store';

/** Maps and lists up to this length are written on one line. */
const LINE_MAX = 96;
const NO_REPAIR = { hints: 'none', antiEntropy: 'none' };

/**
 * Serializes a scenario to YAML. Default values are written explicitly, so that the file keeps its
 * meaning if the defaults change. The grading criteria (`rubric`) are omitted, because only `.conf`
 * files have them.
 */
export function toYaml(scenario: Scenario): string {
  return stringifyFileObject(toFileObject(scenario));
}

/** Converts a scenario to a plain object with the keys of a scenario file, including defaults. */
export function toFileObject(given: Scenario): object {
  const scenario = withUnsetStated(given);
  const { name, tickMicros, durationTicks, cluster: built } = scenario;
  const { network, disk, workload, faults, skipChecks } = scenario;
  const inWords = (count: number) => formatDurationLiteral(count, tickMicros);
  const ticks = Object.assign(inWords, { nameOf: hostNamesOf(scenario) });
  const written = clusterKeys.write(built, ticks) as { readonly replication?: object };
  const parameters = built.customStore?.parameters;
  return omitUndefined({
    name,
    tick: tickMicros === undefined ? 'course' : formatDurationLiteral(1, tickMicros),
    duration: ticks(durationTicks),
    realistic: scenario.realistic ?? (tickMicros === undefined ? undefined : false),
    cluster:
      built.nodes === 0
        ? undefined
        : {
            nodes: built.nodes,
            membership: writeMembership(built.membership, ticks),
            ...(parameters && {
              parameters: storeParameters(storeBehind(built.customStore)).write(parameters, ticks),
            }),
            ...written,
            // Write `none` explicitly, or the preset would enable repair that the scenario disables.
            ...(built.preset && { replication: { ...NO_REPAIR, ...written.replication } }),
          },
    network: networkKeys.write(network, ticks),
    disk: diskKeys.write(disk, ticks),
    workload: workloadKeys.write(workload, ticks),
    apps: scenario.apps && appKeys.write(scenario.apps, ticks),
    faults: faults.map((step) => stepOf(step, ticks)),
    schedule: scenario.schedule && scheduleOf(scenario.schedule, ticks),
    expect: scenario.expect.map((each) => writeExpectation(each, ticks)),
    expectFailure: scenario.expectFailure.map((each) => writeExpectation(each, ticks)),
    skipChecks: omitsEventually(scenario) ? [...(skipChecks ?? []), 'eventually'] : skipChecks,
    knownFailures: scenario.knownFailures,
  });
}

/** States the fields that are unset in the scenario, but to which a file would give another value. */
function withUnsetStated(given: Scenario): Scenario {
  const scenario = withStamp(given, 'coordinator');
  const { cluster, workload, tickMicros, realistic } = scenario;
  const { store, customStore, zones } = cluster;
  const clients = workloadClientsOf(scenario);
  const hasClock = store !== undefined && customStore === undefined && tickMicros !== undefined;
  return {
    ...scenario,
    ...(hasClock && { cluster: { ...cluster, store: { clock: 'wall', ...store } } }),
    ...(realistic &&
      zones &&
      clients && { workload: { ...workload, clients: { zones: [], ...clients } } }),
  };
}

/** A reproducer usually ends before the cluster can recover, also once its bug is fixed. */
function omitsEventually({ cluster, workload, expect, expectFailure }: Scenario): boolean {
  if ('course' in workload || propertiesOf(cluster, 'eventually').length === 0) return false;
  return ![...expect, ...expectFailure].some(({ check }) => check === 'eventually');
}

type Ticks = (ticks: number) => string;

/**
 * Serializes an object to YAML. Short lists and maps go on one line, and long ones use block style.
 */
export function stringifyFileObject(words: object): string {
  const document = new Document(words, { aliasDuplicateObjects: false });
  visit(document, {
    Collection: (_, node, path) => {
      if (path.length > 2 && JSON.stringify(node).length <= LINE_MAX) {
        node.flow = true;
        return visit.SKIP;
      }
      return undefined;
    },
  });
  return document.toString({ lineWidth: 0 });
}

function scheduleOf(schedule: Schedule, ticks: Ticks): object {
  const { steps, ...settings } = scheduleKeys.write(schedule, ticks) as { steps: unknown };
  return { ...settings, steps };
}

function stepOf(step: FaultStep, ticks: Ticks): object {
  const { ranges = [] } = step;
  const [least, most] = (['low', 'high'] as const).map((end) => {
    const { id, during, announce } = step;
    const one = withNumbers(step, ranges, (range) => range[end]);
    return omitUndefined({
      id,
      during,
      ...triggerOf(one, ticks),
      ...writeAction(one, ticks),
      announce,
    });
  });
  return withRanges(least, most) as object;
}

/** Merges two objects of the same structure, writing values that differ as `low..high` ranges. */
function withRanges(least: unknown, most: unknown): unknown {
  if (typeof least !== 'object' || least === null) {
    return least === most ? least : `${String(least)}..${String(most)}`;
  }
  const others = most as Readonly<Record<string, unknown>>;
  const entries = Object.entries(least).map(([name, value]) => {
    return [name, withRanges(value, others[name])] as const;
  });
  return Array.isArray(least) ? entries.map(([, value]) => value) : Object.fromEntries(entries);
}

function triggerOf(step: FaultStep, ticks: Ticks): object {
  if ('at' in step) return { at: ticks(step.at) };
  if ('every' in step) {
    return { every: ticks(step.every), from: ticks(step.first), to: ticks(step.last) };
  }
  const { kind, node, member, key, messages } = step.when;
  const when = omitUndefined({
    event: kind,
    node: node && writeAddress(node, ticks),
    member: member && nodeName(member),
    key,
    messages,
  });
  const [from, to] = [step.first, step.last].map((tick) =>
    tick === undefined ? tick : ticks(tick),
  );
  return { when, ...omitUndefined({ from, to }), after: ticks(step.after), times: step.times };
}

/** Omits the defaults that do not apply to the scenario, because a reader warns about those. */
export function stringifyForEditing(scenario: Scenario): string {
  const written = new Document(toFileObject(scenario), { aliasDuplicateObjects: false });
  for (const { path } of findIgnoredKeys(scenario, (key) => written.hasIn(key.split('.'))))
    if (written.hasIn(path)) written.deleteIn(path);
  return stringifyFileObject(written.toJS() as object);
}
