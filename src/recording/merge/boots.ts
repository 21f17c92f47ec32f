/** Arranges recordings by node and boot, and determines which of them share a clock. */

import { InputError } from '../../common/input-error';
import type { Address } from '../../host/base/address';
import type { BootIdentity } from '../../node/cluster/queries';
import type { Recording, Step } from '../recording';

/**
 * Two boots of a node share a monotonic clock if it has the same distance from the wall clock in
 * both, within this tolerance. A restart of the machine changes that distance by its uptime.
 */
const SAME_CLOCK_MICROS = 2000;
const OFFSET_SAMPLES = 5;

/** A machine's monotonic clock. Its readings are called local times. */
export interface Clock {
  /** The wall clock minus this clock, in microseconds, when it was first read. */
  readonly wallOffset: number;
}

export interface Boot {
  readonly recording: Recording;
  /** Undefined if the node never passed its startup checks, and so served no clients. */
  readonly identity: BootIdentity | undefined;
  /** The node's address, or 0 if `identity` is undefined. */
  readonly node: Address;
  readonly clock: Clock;
}

/** The boots of one node, oldest first. They do not overlap in time. */
export type BootSeries = readonly Boot[];

export function localMicros({ recording }: Pick<Boot, 'recording'>, { micros }: Step): number {
  return recording.header.clockOriginMicros + micros;
}

/**
 * @param recordings in the order of their file names
 * @throws InputError if the recordings are from different clusters, or one is given twice
 */
export function arrangeBoots(recordings: readonly Recording[]): BootSeries[] {
  const series = new Map<string, Boot[]>();
  for (const recording of recordings) {
    const name = `${recording.file.directory}\0${recording.header.options.id}`;
    const boots = series.getOrInsert(name, []);
    const wallOffset = wallOffsetOf(recording);
    const previous = boots.at(-1)?.clock;
    const isSame = previous && Math.abs(previous.wallOffset - wallOffset) <= SAME_CLOCK_MICROS;
    const identity = recording.readIdentity();
    const clock = isSame === true ? previous : { wallOffset };
    boots.push({ recording, identity, node: identity?.number ?? 0, clock });
  }
  requireOneCluster([...series.values()].flat());
  return [...series.values()];
}

/** Each step reads the wall clock last, so its sample is too high by any pause between the readings. */
function wallOffsetOf(recording: Recording): number {
  const steps = recording.steps();
  const samples = Array.from({ length: OFFSET_SAMPLES }, () => steps.next()).flatMap((step) =>
    step === undefined ? [] : step.wall * 1000 - localMicros({ recording }, step),
  );
  return samples.length === 0 ? 0 : Math.min(...samples);
}

function requireOneCluster(boots: readonly Boot[]): void {
  const members = boots.filter(({ identity }) => identity !== undefined);
  const paths = new Map<number, string>();
  for (const { identity, recording } of members) {
    const { path } = recording.file;
    const first = members[0]!;
    if (identity!.cluster !== first.identity!.cluster) {
      throw new InputError(
        path,
        `recorded in another cluster than ${first.recording.file.path}; pass the recordings of one cluster`,
      );
    }
    const original = paths.get(identity!.session);
    if (original !== undefined)
      throw new InputError(path, `is a copy of ${original}; pass only one of them`);
    paths.set(identity!.session, path);
  }
}
