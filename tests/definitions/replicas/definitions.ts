/** Defines the checks of what replicas store. */

import {
  compareVersions,
  covers,
  isSameVersion,
  NO_VERSION,
} from '../../../src/hash-table/data/record';
import { containsDot } from '../../../src/hash-table/data/version-vector';
import type { ReplicaRequest } from '../../../src/hash-table/messages/store-messages';
import type { EventView } from '../../../src/host/base/events';
import { type Answer, type Definitions, eventsOf, type Log } from '../definition';
import { replicasAgree, replicated } from './convergence';
import { goesQuiet } from './goes-quiet';
import {
  holds,
  isOkWrite,
  isPurged,
  isSameRequest,
  latestValues,
  latestWrites,
  startsOnNewDisk,
  type State,
  stateBefore,
  supersedes,
  tickStatesOf,
  versionOn,
  type Write,
} from './states';

function all(results: readonly boolean[]): Answer {
  if (results.length === 0) return 'unknown';
  return results.every(Boolean) ? 'pass' : 'fail';
}

function isServedRead({ data }: EventView<'served' | 'completed'>): boolean {
  return (
    data.operation === 'read' &&
    (data.outcome === 'ok' || (data.outcome === 'fail' && data.reason === 'no such key'))
  );
}

/** The coordinators' responses for which a client was still waiting, each with its request. */
function responsesOf(log: Log) {
  const [requests, invocations] = [eventsOf(log, 'asked'), eventsOf(log, 'invoked')];
  const startOf = (end: EventView<'completed'>) =>
    requests.find((each) => isSameRequest(each, end)) ??
    invocations
      .filter(isBetween(end.node, 0, end.id))
      .findLast((each) => isSameRequest(each, end))!;
  const answers = eventsOf(log, 'answered');
  return eventsOf(log, 'completed')
    .filter((end) => !answers.some((answer) => answer.id < end.id && isSameRequest(answer, end)))
    .map((end) => ({ end, start: startOf(end) }));
}

function mayBePurged({ scenario }: Log, state: State, write: Write, time: number): boolean {
  const { graceTicks = Infinity } = scenario.cluster.store!;
  const isDue = ({ isValue, expiresAt, version }: Write) =>
    (!isValue || expiresAt <= time) && version.timestamp + graceTicks <= time;
  return (
    isPurged(state, write) || state.writes.some((each) => supersedes(each, write) && isDue(each))
  );
}

function holdsAnySibling(state: State, node: number, write: Write): boolean {
  const { vector = [] } = versionOn(state, node, write.key);
  const siblings = write.version.vector?.filter(({ hasSibling }) => hasSibling) ?? [];
  return holds(state, node, write) || siblings.some((dot) => containsDot(vector, dot));
}

function bitRotOf(log: Log): EventView[] {
  return eventsOf(log, 'changed').filter(({ data }) => data.text.includes('"rot"'));
}

function isBetween(node: number, from: number, to: number): (event: EventView) => boolean {
  return (event) => event.node === node && from < event.id && event.id <= to;
}

export const DEFINITIONS = {
  replicated,
  replicasAgree,
  goesQuiet,

  /** A write is acknowledged only after a quorum of distinct nodes has stored it. */
  writesReachQuorum(log) {
    const stored = eventsOf(log, 'served').filter(isOkWrite);
    return all(
      responsesOf(log)
        .filter(({ end }) => isOkWrite(end))
        .map(({ start, end }) => {
          const nodes = stored
            .filter((each) => each.id < end.id && isSameRequest(each, end))
            .filter(({ data }) => compareVersions(data.version, end.data.version) >= 0)
            .map(({ node }) => node);
          const own = start.data.options?.quorum ?? 0;
          return new Set(nodes).size >= (own || log.scenario.cluster.store!.writeQuorum);
        }),
    );
  },

  /** No replica overwrites a version with an older one. */
  versionsNeverFall: (log) =>
    all(
      eventsOf(log, 'served', 'copied').flatMap((event) => {
        const { key, version } = event.data;
        const before = versionOn(stateBefore(log, event), event.node, key);
        return before === NO_VERSION || isSameVersion(version, NO_VERSION)
          ? []
          : covers(version, before);
      }),
    ),

  /** Every read finds the writes that were acknowledged before it began, or newer ones. */
  quorumsMeet: (log) =>
    all(
      responsesOf(log)
        .filter(({ end }) => isServedRead(end))
        .flatMap(({ start, end }) =>
          latestWrites(stateBefore(log, start))
            .filter(({ key }) => key === end.data.key)
            .flatMap((write) => {
              if (covers(end.data.version, write.version)) return true;
              const state = stateBefore(log, end);
              const isExcused =
                end.data.outcome === 'ok'
                  ? isPurged(state, write)
                  : mayBePurged(log, state, write, end.time);
              return isExcused ? [] : false;
            }),
        ),
    ),

  /** After each tick, the replicas that lack the latest acknowledged write are fewer than R. */
  quorumsKeepAcknowledged(log) {
    const { readQuorum, startsSmall } = log.scenario.cluster.store!;
    const losses = [...startsOnNewDisk(log), ...eventsOf(log, 'storageDamaged')];
    const returns = [...eventsOf(log, 'rebuilt'), ...eventsOf(log, 'served').filter(isServedRead)];
    const isRebuilding = (node: number, key: string, { id }: State) =>
      losses
        .filter(isBetween(node, 0, id))
        .some(
          (loss) =>
            !returns
              .filter(isBetween(node, loss.id, id))
              .some(({ kind, data }) => kind === 'rebuilt' || data.key === key),
        );
    return all(
      tickStatesOf(log).flatMap((state) =>
        latestWrites(state).map((write) => {
          const { key } = write;
          const replicas = state.replicasOf(key);
          const serving = replicas.filter((node) => !isRebuilding(node, key, state));
          const deleted = state.writes.filter(
            (each) =>
              each.key === key &&
              each.isAcknowledged &&
              each.isValue &&
              each.expiresAt === Infinity &&
              isPurged(state, each),
          );
          if (
            deleted.some(({ version }) =>
              serving.some((node) => isSameVersion(versionOn(state, node, key), version)),
            )
          )
            return false;
          const lacking = serving.filter((node) => !holds(state, node, write));
          const quorum =
            startsSmall === true ? Math.min(readQuorum, replicas.length || 1) : readQuorum;
          return lacking.length < quorum || mayBePurged(log, state, write, state.time);
        }),
      ),
    );
  },

  /** Of the versions that a request's attempts carried, only one is stored or acknowledged. */
  oneVersionPerRequest(log) {
    const attempts = eventsOf(log, 'sent').flatMap(({ data }) =>
      data?.kind === 'replicaRequest' ? { data: data as ReplicaRequest } : [],
    );
    const effects = eventsOf(log, 'served', 'completed').filter(isOkWrite);
    return all(
      eventsOf(log, 'invoked')
        .filter(({ data }) => data.client > 0)
        .flatMap((request) => {
          const own = attempts.filter((attempt) => isSameRequest(attempt, request));
          const versions = effects
            .filter((effect) => isSameRequest(effect, request))
            .filter(
              ({ kind, data }) =>
                kind === 'completed' ||
                own.some((attempt) => isSameVersion(attempt.data.version, data.version)),
            )
            .map(({ data }) => data.version);
          return versions.map((version) => isSameVersion(version, versions[0]!));
        }),
    );
  },

  /** A node recovers what it had stored on the same disk, unless it has detected bit rot. */
  storageKeepsAcknowledged(log) {
    const [recalled, removals] = [eventsOf(log, 'recalled'), eventsOf(log, 'removing')];
    const findings = eventsOf(log, 'storageDamaged', 'tornTail');
    const newFiles = [...startsOnNewDisk(log), ...eventsOf(log, 'storageDamaged')];
    const rot = bitRotOf(log);
    return all(
      eventsOf(log, 'recovered').flatMap(({ id, node, data: { records } }) => {
        const found = recalled.filter(isBetween(node, id, Infinity)).slice(0, records);
        return stateBefore(log, { id })
          .copies.filter((copy) => copy.node === node)
          .flatMap((copy) => {
            const isSince = isBetween(node, copy.id, id);
            if (removals.filter(isSince).some(({ data }) => data.key === copy.key)) return [];
            if (
              found.some(({ data }) => data.key === copy.key && covers(data.version, copy.version))
            )
              return true;
            const created = Math.max(
              0,
              ...newFiles.filter(isBetween(node, 0, copy.id)).map((each) => each.id),
            );
            const isRotten = findings
              .filter(isSince)
              .some((finding) =>
                rot.some(
                  isBetween(node, finding.kind === 'tornTail' ? copy.id : created, finding.id),
                ),
              );
            return isRotten ? [] : false;
          });
      }),
    );
  },

  /** No read reports a key as absent while its latest acknowledged value is in damaged files. */
  damageIsNotHidden(log) {
    const [starts, invocations] = [eventsOf(log, 'started'), eventsOf(log, 'invoked')];
    const damages = [
      ...eventsOf(log, 'storageDamaged'),
      ...bitRotOf(log).flatMap(({ node, id }) => starts.find(isBetween(node, id, Infinity)) ?? []),
    ];
    const reads = eventsOf(log, 'completed').filter(({ data }) => data.operation === 'read');
    return all(
      reads.flatMap((end) => {
        const { key, reason, version } = end.data;
        const start = invocations
          .filter(isBetween(end.node, 0, end.id))
          .findLast((each) => isSameRequest(each, end))!;
        const remaining = damages.filter(
          ({ node, id }) =>
            id < start.id && !startsOnNewDisk(log).some(isBetween(node, id - 1, start.id)),
        );
        const valuesBefore = (event: EventView) =>
          latestValues(stateBefore(log, event)).filter((value) => value.key === key);
        const value = valuesBefore(start).find((each) =>
          remaining.some((damage) => holdsAnySibling(stateBefore(log, damage), damage.node, each)),
        );
        if (value === undefined) return [];
        const mayBeRemoved =
          invocations.some(
            ({ id, data }) =>
              id < end.id &&
              data.key === key &&
              (data.operation === 'delete' || (data.options?.ttlTicks ?? 0) > 0),
          ) ||
          stateBefore(log, end).writes.some(
            (write) => write.key === key && (!write.isValue || write.expiresAt < Infinity),
          );
        const isRemoved =
          (mayBeRemoved && covers(version, value.version)) ||
          valuesBefore(end).every(({ expiresAt }) => expiresAt <= end.time);
        return reason !== 'no such key' || isRemoved;
      }),
    );
  },
} satisfies Definitions;
