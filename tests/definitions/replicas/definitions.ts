/** "Checks of replicas" in docs/reference/results.md. */

import {
  compareVersions,
  covers,
  isSameVersion,
  NO_VERSION,
} from '../../../src/hash-table/data/record';
import type { ReplicaRequest } from '../../../src/hash-table/messages/store-messages';
import type { EventView } from '../../../src/host/base/events';
import type { Version } from '../../../src/host/stored-record';
import { allOf, type Definitions, eventsOf, type Log, memoized, passIf } from '../definition';
import {
  holds,
  nextOn,
  replicasOf,
  stateAt,
  stateBefore,
  statesOf,
  versionOn,
  wipesOf,
} from '../model/cluster';
import { ticksFrom } from '../model/deadlines';
import { nodesOf } from '../model/health';
import { isAnswer, isSameRequest, operationsOf } from '../model/operations';
import {
  acknowledgedOf,
  isPurged,
  mayBePurged,
  renewalOf,
  supersedes,
  type Write,
} from '../model/writes';
import { replicasAgree, replicated } from './convergence';
import { goesQuiet } from './goes-quiet';

/** The reads that coordinators finished, each with the writes acknowledged before it began. */
function quorumReads(log: Log, since: 'asked' | 'invoked') {
  return eventsOf(log, 'completed')
    .filter(({ data }) => data.operation === 'read')
    .flatMap((read) => {
      const attempt = eventsOf(log, 'invoked').findLast(
        ({ id, node, data }) =>
          id < read.id && node === read.node && isSameRequest(data, read.data),
      )!;
      const asked = operationsOf(log).find(
        (each) => since === 'asked' && isSameRequest(each, read.data),
      );
      if ((asked?.end ?? read).id < read.id) return [];
      const start = asked?.start ?? attempt;
      return {
        start,
        read,
        earlier: acknowledgedOf(log).filter(
          ({ id, key }) => id < start.id && key === read.data.key,
        ),
      };
    });
}

function damageOf(log: Log) {
  return eventsOf(log, 'storageDamaged');
}

/** The restarts that follow bit rot. */
function rottenStarts(log: Log): EventView[] {
  return log.run.plan.faults
    .flatMap((step) =>
      'disk' in step && step.rot !== undefined
        ? nodesOf(step.disk).map((node) => ({ node, at: step.at }))
        : [],
    )
    .flatMap(
      ({ node, at }) =>
        eventsOf(log, 'started').find((each) => each.node === node && each.time >= at) ?? [],
    );
}

/** Whether a node has lost its data, and has neither been rebuilt nor served the key since. */
function isRebuilding(log: Log, node: number, key: string, tick: number): boolean {
  const isPast = (event: EventView) => event.node === node && event.time <= tick;
  const back = eventsOf(log, 'rebuilt', 'served').findLast(
    (each) =>
      isPast(each) &&
      (each.kind === 'rebuilt' ||
        (each.data.key === key && each.data.operation === 'read' && isAnswer(each.data))),
  );
  return [...wipesOf(log), ...damageOf(log)].some(
    (loss) => isPast(loss) && loss.id > (back?.id ?? 0),
  );
}

/** Whether a node has dropped a key, and not served it since, to receive it in the next ring version. */
function isAboutToRegain(log: Log, node: number, key: string, tick: number): boolean {
  const last = eventsOf(log, 'handedOff', 'served').findLast(
    (each) =>
      each.node === node &&
      each.time <= tick &&
      each.data.key === key &&
      (each.kind === 'handedOff' || (each.data.operation === 'read' && isAnswer(each.data))),
  );
  if (last?.kind !== 'handedOff') return false;
  const { ring } = stateBefore(log, last);
  const coming = statesOf(log).find((state) => state.id > last.id && state.ring !== ring);
  return (
    coming?.next !== undefined &&
    coming.time > tick &&
    !replicasOf(log, coming.ring, key).includes(node) &&
    replicasOf(log, coming.next, key).includes(node)
  );
}

function isInEveryQuorum(log: Log, write: Write, tick: number): boolean {
  const state = stateAt(log, tick);
  const lacking = replicasOf(log, state.ring, write.key).filter(
    (node) =>
      !holds(state, node, write) &&
      !isRebuilding(log, node, write.key, tick) &&
      !isAboutToRegain(log, node, write.key, tick),
  );
  return (
    lacking.length < log.scenario.cluster.store!.readQuorum ||
    renewalOf(log)(write) <= tick ||
    isPurged(log, write, tick) ||
    mayBePurged(log, write, tick)
  );
}

/** Whether a replica still stores the key's last value without a TTL, after the purge of a newer version. */
function keepsDeletedValue(log: Log, write: Write, tick: number): boolean {
  const { key, version, goneAt } = write;
  const state = stateAt(log, tick);
  const later = acknowledgedOf(log).filter((each) => each.time <= tick && supersedes(each, write));
  const keepsIt = (node: number) =>
    isSameVersion(versionOn(state, node, key) ?? NO_VERSION, version) &&
    !isRebuilding(log, node, key, tick);
  return (
    goneAt === Infinity &&
    replicasOf(log, state.ring, key).some(keepsIt) &&
    later.every((each) => each.goneAt < Infinity) &&
    eventsOf(log, 'purged').some(({ time, data }) => time <= tick && supersedes(data, write))
  );
}

/** Substitutes, and the rings of other views, count once a read has used them. */
function isInUsedQuorums(log: Log, write: Write): boolean {
  const { store, ring } = log.scenario.cluster;
  if (store!.quorum !== 'sloppy' && ring.policy !== 'auto') return true;
  const isReduced = (quorum = 0) => quorum > 0 && quorum < store!.readQuorum;
  return readsByAttempt(log).every(
    ({ start, read: { time, data }, earlier }) =>
      !earlier.includes(write) ||
      !isAnswer(data) ||
      isReduced(start.data.options?.quorum) ||
      covers(data.version, write.version) ||
      isPurged(log, write, time) ||
      mayBePurged(log, write, time),
  );
}

const readsByAttempt = memoized((log: Log) => quorumReads(log, 'invoked'));

/** The copies that replicas stored of the attempts that were sent to substitutes. */
function hintedStores(log: Log) {
  return eventsOf(log, 'sent').flatMap(({ data }) => {
    const attempt = data as ReplicaRequest | undefined;
    if (attempt?.kind !== 'replicaRequest' || attempt.operation === 'read') return [];
    const isCopy = ({ data: { key, version } }: EventView<'copied'>) =>
      key === attempt.key && isSameVersion(version, attempt.version);
    return attempt.options?.home && eventsOf(log, 'copied').some(isCopy) ? { data: attempt } : [];
  });
}

export const DEFINITIONS = {
  replicated,
  replicasAgree,
  goesQuiet,

  writesReachQuorum: (log) =>
    allOf(
      eventsOf(log, 'completed').flatMap(({ id, data }) => {
        const write = operationsOf(log).find((each) => isSameRequest(each, data));
        if (
          write === undefined ||
          data.operation === 'read' ||
          data.outcome !== 'ok' ||
          (write.end?.id ?? id) < id
        )
          return [];
        const stores = eventsOf(log, 'served')
          .filter(
            (each) => each.id < id && isSameRequest(each.data, data) && each.data.outcome === 'ok',
          )
          .filter((each) => compareVersions(each.data.version, data.version) >= 0);
        const { quorum = 0 } = write.start.data.options ?? {};
        return passIf(
          new Set(stores.map(({ node }) => node)).size >=
            (quorum || log.scenario.cluster.store!.writeQuorum),
        );
      }),
    ),

  versionsNeverFall: (log) =>
    allOf(
      eventsOf(log, 'served', 'copied').flatMap((event) => {
        const stored = versionOn(stateBefore(log, event), event.node, event.data.key);
        if (covers(NO_VERSION, event.data.version)) return 'excused';
        return stored === undefined ? [] : passIf(covers(event.data.version, stored));
      }),
    ),

  quorumsMeet: (log) =>
    allOf(
      quorumReads(log, 'asked')
        .filter(({ read }) => isAnswer(read.data))
        .flatMap(({ read: { time, data }, earlier }) =>
          earlier
            .filter(
              (write) =>
                !earlier.some(
                  (next) =>
                    next.id > write.id &&
                    !covers(write.version, next.version) &&
                    mayBePurged(log, write, next.time),
                ),
            )
            .map((write) => {
              if (covers(data.version, write.version)) return 'pass';
              return isPurged(log, write, time) ||
                (data.outcome === 'fail' && mayBePurged(log, write, time))
                ? 'excused'
                : 'fail';
            }),
        ),
    ),

  quorumsKeepAcknowledged: (log) =>
    allOf(
      acknowledgedOf(log).map((write) =>
        passIf(
          ticksFrom(log, write.time).every(
            (tick) => isInEveryQuorum(log, write, tick) && !keepsDeletedValue(log, write, tick),
          ) && isInUsedQuorums(log, write),
        ),
      ),
    ),

  oneVersionPerRequest(log) {
    const served = eventsOf(log, 'served').filter(
      (event) =>
        event.data.operation !== 'read' &&
        event.data.outcome === 'ok' &&
        !isSameVersion(event.data.version, NO_VERSION) &&
        !holds(stateBefore(log, event), event.node, event.data),
    );
    const stores = [...served, ...hintedStores(log)];
    return allOf(
      stores
        .filter(({ data }) => data.client !== 0)
        .map(({ data }) =>
          passIf(
            stores.every(
              (each) =>
                !isSameRequest(each.data, data) || isSameVersion(each.data.version, data.version),
            ),
          ),
        ),
    );
  },

  storageKeepsAcknowledged: (log) =>
    allOf(
      eventsOf(log, 'recovered').flatMap((replay) => {
        const isPast = ({ id, node }: EventView) => node === replay.node && id < replay.id;
        const previous = eventsOf(log, 'recovered').findLast(isPast)?.id ?? 0;
        const isRecent = (event: EventView) => isPast(event) && event.id > previous;
        const isRotten = rottenStarts(log).some(isRecent);
        const rot = eventsOf(log, 'changed').findLast(
          (each) => isPast(each) && each.data.text.includes('"rot"'),
        );
        // A corrupt last entry looks like a torn write, but only an existing entry can rot.
        const foundRot = (key: string, version: Version) =>
          isRotten &&
          (damageOf(log).some(isRecent) ||
            (rot !== undefined &&
              eventsOf(log, 'tornTail').some(isRecent) &&
              isSameVersion(
                versionOn(stateBefore(log, rot), replay.node, key) ?? NO_VERSION,
                version,
              )));
        const next = nextOn(log, replay, 'recovered')?.id ?? Infinity;
        const recalled = eventsOf(log, 'recalled').filter(
          ({ id, node }) => node === replay.node && id > replay.id && id < next,
        );
        return stateBefore(log, replay)
          .copies.filter(({ node }) => node === replay.node)
          .map(({ key, version }) => {
            if (recalled.some(({ data }) => data.key === key && covers(data.version, version)))
              return 'pass';
            const last = eventsOf(log, 'removing', 'handedOff', 'purged').findLast(
              (each) => isRecent(each) && each.data.key === key,
            );
            return foundRot(key, version) || last?.kind === 'removing' ? 'excused' : 'fail';
          });
      }),
    ),

  damageIsNotHidden(log) {
    const damage = [...rottenStarts(log), ...damageOf(log)];
    const isWiped = (since: EventView, before: number) =>
      wipesOf(log).some(({ id, node }) => node === since.node && id >= since.id && id < before);
    return allOf(
      quorumReads(log, 'invoked').flatMap(({ start, read: { time, data }, earlier }) =>
        earlier
          .filter((write) => write.goneAt > 0 && !earlier.some((later) => supersedes(later, write)))
          .filter((write) =>
            damage.some(
              (each) =>
                each.id < start.id &&
                !isWiped(each, start.id) &&
                holds(stateBefore(log, each), each.node, write),
            ),
          )
          .map((write) =>
            passIf(
              data.reason !== 'no such key' ||
                covers(data.version, write.version) ||
                write.goneAt <= time ||
                isPurged(log, write, time),
            ),
          ),
      ),
    );
  },
} satisfies Definitions;
