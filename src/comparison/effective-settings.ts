/** Lists the settings with which a scenario runs, including every one that ringsim derives. */

import { formatDurationLiteral, parseRate } from '../common/quantities';
import { probeIntervalTicks } from '../hash-table/clock/clock-guard';
import { fanOutOf } from '../membership/heartbeat/fan-out';
import { pullIntervalOf } from '../membership/heartbeat/introducers';
import type { BuiltInMembershipOptions } from '../membership/protocols';
import { retransmitLimit } from '../membership/swim/gossip-queue';
import { pushPullScale } from '../membership/swim/push-pull';
import { minSuspicionTicks } from '../membership/swim/suspicion';
import { toFileObject } from '../scenario/formats/yaml/write';
import { workloadClientsOf } from '../scenario/model/machines';
import { failoverOf, isPreloaded, networkOf } from '../scenario/model/realistic';
import type { Scenario } from '../scenario/model/scenario';
import { stampsWrites } from '../scenario/sections/clients';

/** Values as a scenario file would give them, by their paths, such as `faults[0].at`. */
export type EffectiveSettings = Map<string, string>;

/** These keys only label something, or stand for keys that `resolvedSettings` lists. */
const LABELS = ['name', 'id', 'realistic'];
/** A longer list of nodes is summarized. */
const LISTED_MAX = 4;

/** A written scenario has every default that the reader or `cluster()` computes. */
export function writtenSettings(scenario: Scenario): EffectiveSettings {
  const settings: EffectiveSettings = new Map();
  const visit = (path: string, value: unknown): void => {
    if (value === undefined) return;
    if (!isObject(value)) settings.set(path, inRealTime(`${value as string | number}`, scenario));
    else if (!Array.isArray(value)) {
      for (const [key, each] of Object.entries(value))
        if (!LABELS.includes(key)) visit(path === '' ? key : `${path}.${key}`, each);
    } else if (value.some(isObject)) {
      for (const [i, each] of value.entries()) visit(`${path}[${i}]`, each);
    } else if (value.length <= LISTED_MAX) settings.set(path, `[${value.join(', ')}]`);
    else
      settings.set(path, `[${value.length} from ${String(value[0])} to ${String(value.at(-1))}]`);
  };
  visit('', toFileObject(scenario));
  return settings;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** Rates are written per tick, so equal rates would seem to differ with the length of a tick. */
function inRealTime(text: string, { tickMicros }: Scenario): string {
  const rate = parseRate(text);
  if (rate === undefined || tickMicros === undefined) return text;
  const micros = 'ticks' in rate.per ? rate.per.ticks * tickMicros : rate.per.micros;
  return `${Number(((1_000_000 * rate.count) / micros).toPrecision(6))}/s`;
}

/** Returns the values that only a run computes. Those of a protocol are for a complete view. */
export function resolvedSettings(scenario: Scenario): EffectiveSettings {
  const { cluster, network, tickMicros } = scenario;
  const { store, zones } = cluster;
  const clients = workloadClientsOf(scenario);
  const time = (ticks: number) => formatDurationLiteral(ticks, tickMicros);
  const settings: EffectiveSettings = new Map();
  for (const [key, value] of Object.entries(protocolSettings(cluster, time)))
    settings.set(`cluster.membership.${key}`, value);
  if (
    store?.atomic === true &&
    store.graceTicks !== undefined &&
    store.retentionTicks === undefined
  )
    settings.set('cluster.replication.tombstoneRetention', time(store.graceTicks));
  if (store?.clockGuard === true) {
    const ticks = probeIntervalTicks(store.maxClockOffsetTicks!, 'trusted');
    settings.set('cluster.replication.clock probe interval', time(ticks));
  }
  if (store !== undefined && clients !== undefined && clients.stamp === undefined)
    settings.set('workload.stamp', stampsWrites(clients, store) ? 'client' : 'coordinator');
  if (store !== undefined) {
    const { selfMessages = 'network', refuseConnections = false } = networkOf(scenario);
    settings.set('network.selfMessages', selfMessages);
    settings.set('network.refuseConnections', String(refuseConnections));
  }
  if (clients !== undefined) {
    settings.set('workload.failover', failoverOf(scenario));
    settings.set('workload.keys.preload', String(isPreloaded(scenario)));
  }
  if (zones !== undefined && network.zoneDelay === undefined) {
    for (const [path, value] of writtenSettings(scenario))
      if (path.startsWith('network.latency'))
        settings.set(path.replace('latency', 'zoneLatency'), value);
  }
  return settings;
}

/** A name with a space is not a key. SWIM scales it with the cluster size, from a key's value. */
function protocolSettings(
  { membership, nodes }: Scenario['cluster'],
  time: (ticks: number) => string,
): Record<string, string> {
  const options = membership as BuiltInMembershipOptions;
  if (nodes === 0) return {};
  switch (options.protocol) {
    case 'heartbeat':
      return options.fanOut === 'auto' ? { fanOut: String(fanOutOf(options, nodes)) } : {};
    case 'phi':
      return options.pullIntervalTicks === 0 ? { pullInterval: time(pullIntervalOf(options)) } : {};
    case 'swim':
    case 'lifeguard': {
      const { suspicionMult, probeIntervalTicks, retransmitMult, pushPullIntervalTicks } = options;
      const scale = pushPullScale(nodes);
      return {
        'suspicion timeout': time(minSuspicionTicks(suspicionMult, nodes, probeIntervalTicks)),
        'retransmit limit': String(retransmitLimit(retransmitMult, nodes)),
        ...(scale > 1 && { pushPullInterval: time(pushPullIntervalTicks * scale) }),
      };
    }
    default:
      return {};
  }
}
