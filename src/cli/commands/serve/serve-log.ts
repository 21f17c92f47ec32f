/** The log of `serve`: one line of text or JSON per event. */

import { hash } from 'node:crypto';
import { TABLE_FORMAT_VERSION } from '../../../hash-table/storage/file-header';
import type { StartupEvent } from '../../../node/cluster/cluster-events';
import type { RecordedEvent } from '../../../host/base/message';
import { clusterNodeEvents } from '../../../node/cluster/catalogs';
import { STALL_TICKS } from '../../../node/cluster/disk-monitor';
import type { RingStatus } from '../../../hash-table/ring/ring-status';
import { escapeControlCharacters } from '../../../common/input-error';
import type { WithIds } from '../../../server/admin/node-ids';
import { describeRingRejection, UNBLOCK_PURGE } from '../../../server/admin/ring-advice';
import type { ServerCredentials } from '../../flags/credentials';
import { wrapToTerminal } from '../../terminal/terminal';

/** The values of `--log`. */
export const LOG_FORMATS = ['text', 'json'] as const;

/**
 * Minimum interval between "disk is full" messages. Without it, every rejected write would log one.
 */
const DISK_FULL_INTERVAL_MS = 60_000;

type Fields = Readonly<Record<string, unknown>>;

function writeToStdout(text: string, onLost: () => void): void {
  process.stdout.write(text, (error) => {
    if (error) onLost();
  });
}

export class ServeLog {
  private diskFullLoggedAt = -Infinity;
  private lostLines = 0;

  constructor(
    private readonly node: string,
    private readonly format: (typeof LOG_FORMATS)[number],
    private readonly output = writeToStdout,
  ) {}

  /**
   * Writes one log line.
   * @param event machine-readable event name, included only in the JSON format
   */
  write(event: string, text: string, fields: Fields = {}): void {
    const lines = this.lostLines;
    this.lostLines = 0;
    const gap =
      lines === 0 ? '' : this.formatLine('logLost', `log lines lost: ${lines}`, { lines });
    this.output(gap + this.formatLine(event, text, fields), () => (this.lostLines += lines + 1));
  }

  /** Logs a recorded event if it is relevant to operators. */
  writeEvent(
    event: RecordedEvent,
    withIds: <T>(value: T) => WithIds<T>,
    ring: () => RingStatus | undefined,
  ): void {
    const { kind } = event;
    if (kind === 'diskFull') this.writeDiskFull(clusterNodeEvents.plain(event));
    if (kind === 'startup') {
      const { step, text } = event as StartupEvent;
      // Skip the `halted` event, because `serve` reports that error itself after the node has
      // stopped.
      if (step !== 'halted') this.write(kind, text, { step });
    }
    const formatter = FORMATTERS.get(kind);
    // Most events concern a single operation and are not logged.
    if (formatter === undefined) return;
    const fields = withKeyDigest(withIds(clusterNodeEvents.plain(event)));
    const status = ring();
    const text = formatter(fields, status && withIds(status));
    if (text !== undefined) this.write(kind, text, fields);
  }

  private formatLine(event: string, text: string, fields: Fields): string {
    const now = new Date();
    if (this.format === 'json')
      return `${JSON.stringify({ time: now.toISOString(), node: this.node, event, fields, text })}\n`;
    return `${wrapToTerminal(`${now.toTimeString().slice(0, 8)} ${escapeControlCharacters(text)}`)}\n`;
  }

  private writeDiskFull(fields: Fields): void {
    const now = performance.now();
    if (now - this.diskFullLoggedAt < DISK_FULL_INTERVAL_MS) return;
    this.diskFullLoggedAt = now;
    this.write('diskFull', `the disk is full: ${formatDiskError(fields)}; free some space`, fields);
  }
}

/** The redis-cli command that connects to a server with the given credentials. */
export function redisCliCommand(
  port: number,
  { certificates, password }: Omit<ServerCredentials, 'secret'>,
): string {
  const tls = certificates === undefined ? '' : ' --tls';
  return `redis-cli -p ${port}${tls}${password === undefined ? '' : ' --askpass'}`;
}

type EventFormatter = (fields: Fields, ring: WithIds<RingStatus> | undefined) => string | undefined;

const formatDown: EventFormatter = ({ member }) => `${String(member)} is down`;

/** Message formatters by event kind. */
const FORMATTERS: ReadonlyMap<string, EventFormatter> = new Map(
  Object.entries<EventFormatter>({
    joined: ({ member }) => `${String(member)} is up`,
    removed: formatDown,
    left: formatDown,
    ringChanged: (_, ring) => ring && formatRing(ring),
    moveRefused: ({ member, reason }) =>
      `ring change for ${String(member)} rejected: ${describeRingRejection(String(reason))}`,
    recovered: ({ records }) => `loaded ${String(records)} records from disk`,
    clockSkewed: ({ direction, ticks }) =>
      `clock is ${(Number(ticks) / 1000).toFixed(1)} s ${String(direction)}: rejecting writes until it is corrected`,
    clockRecovered: () => 'clock is back in sync with the cluster; accepting writes again',
    memoryFull: () =>
      'memory limit reached: rejecting writes; delete keys or raise the limit; INFO shows what uses the memory',
    retentionShortened: ({ member, ticks }) =>
      `${String(member)} is short of memory, so tombstones are kept for at most ${Math.floor(Number(ticks) / 1000)} s; check ringsim_tombstone_retention_seconds when you copy the data directories`,
    purgeBlocked: ({ member }) =>
      `tombstones cannot be purged without ${String(member)}, so they pile up in memory; ${UNBLOCK_PURGE}`,
    rebuildBlocked: () =>
      'too few replicas are intact to rebuild the damaged or missing data, so commands for its keys fail; keep the *.damaged-* files, and start any peer that is down; if that does not help, stop this node and run salvage',
    rebuilt: () => 'rebuild from peers finished',
    tornTail: ({ bytes }) =>
      `discarded an incomplete write (${String(bytes)} bytes) at the end of the WAL`,
    storageDamaged: ({ file }) =>
      `the data file "${String(file)}" is damaged or missing; moving the data files aside and rebuilding from peers. If this node has no peers, stop it and run salvage`,
    storageNewer: ({ file, version }) =>
      version === TABLE_FORMAT_VERSION
        ? 'the data directory uses lsm storage; set cluster.storage.kind to lsm in --config'
        : `${String(file)} was written by a newer version of ringsim`,
    tableDamaged: () =>
      'found corrupt data in the table; restarting to rebuild from peers. If this node has no peers, stop it and run salvage',
    migrating: ({ entries, percent }) =>
      `migrating to lsm storage: ${String(percent)}% (${String(entries)} entries)`,
    diskStalled: () =>
      `the disk has not completed an operation in ${STALL_TICKS / 1000} s; check the disk, and keep the other nodes running`,
    diskResumed: () => 'the disk is completing operations again',
    keyBlocked: ({ keyDigest, reason }) =>
      `commands for the key with the digest ${String(keyDigest)} keep failing, although a quorum is connected: ${String(reason)}`,
    ringChangeStalled: ({ from }) => {
      const sources = (from as readonly string[]).join(' ');
      const cause = sources === '' ? '' : `, and no data is arriving from ${sources}`;
      return `the ring change has stalled${cause}; run the owners command for the cause and the fix`;
    },
    keyUnblocked: ({ keyDigest }) =>
      `commands for the key with the digest ${String(keyDigest)} succeed again`,
    diskFailed: (fields) => `the disk failed: ${formatDiskError(fields)}`,
  }),
);

/** A key can be a credential, such as a session ID, and logs have more readers than the data. */
function withKeyDigest({ key, ...fields }: Fields): Fields {
  if (typeof key !== 'string') return fields;
  return { ...fields, keyDigest: hash('sha256', key).slice(0, 16) };
}

function formatDiskError({ operation, file, code }: Fields): string {
  return [operation, file, typeof code === 'string' ? `(${code})` : '']
    .filter((part) => part !== '')
    .join(' ');
}

function formatRing({ owners, movement }: WithIds<RingStatus>): string {
  const verb = movement?.change === 'comes' ? 'joining' : 'leaving';
  const change = movement === undefined ? '' : `; ${movement.member} is ${verb}`;
  return `ring owners: ${owners.join(' ')}${change}`;
}
