/**
 * Streams the same token ranges from several source nodes in parallel. The transfer is complete
 * once enough sources have finished to cover every acknowledged write.
 */

import type { Address } from '../../host/base/address';
import { invariant } from '../../host/base/invariant';
import { type TokenRange, mergeRanges } from '../ring/placement/token-range';
import type { SourceStandard, StreamSession, StreamSessions } from './sessions';

export interface StreamGroup {
  readonly ranges: readonly TokenRange[];
  readonly sources: readonly Address[];
  /** The number of sources with intact data that must finish. */
  readonly needed: number;
  /**
   * Whether to accept data from sources that are themselves rebuilding. Such sources do not count
   * toward `needed`; if it cannot be reached, the transfer waits for all sources.
   */
  readonly partial: boolean;
  /** Matters only if `partial` is set, because otherwise only intact sources answer. */
  readonly accepts?: SourceStandard;
}

/** The nodes to stream from, and how many of them must finish. */
export type SourceSelection = Pick<StreamGroup, 'sources' | 'needed'>;

/**
 * Groups token ranges that are streamed from the same nodes.
 * @param sourcesAt must return the same result for all positions within one of the given ranges
 */
export function groupBySource(
  pieces: readonly TokenRange[],
  sourcesAt: (position: number) => SourceSelection,
): (SourceSelection & Pick<StreamGroup, 'ranges'>)[] {
  const groups = new Map<string, { from: SourceSelection; ranges: TokenRange[] }>();
  for (const piece of pieces) {
    const from = sourcesAt(piece.last);
    const name = from.sources.join();
    groups.getOrInsert(name, { from, ranges: [] }).ranges.push(piece);
  }
  return [...groups.values()].map(({ from, ranges }) => ({ ...from, ranges: mergeRanges(ranges) }));
}

/**
 * Starts one session per source.
 * @param onDone called once, when enough sources have finished
 */
export function startStreamGroup(
  streams: StreamSessions,
  { ranges, sources, needed, partial, accepts = 'intact' }: StreamGroup,
  epoch: number,
  onDone: () => void,
  onStalled?: () => void,
): StreamSession[] {
  let isDone = false;
  let answered = 0;
  let whole = 0;
  const onSource = (isWhole: boolean) => {
    answered++;
    invariant(answered <= sources.length, 'each stream completes at most once');
    if (isWhole) whole++;
    if (isDone || (whole < needed && answered < sources.length)) return;
    isDone = true;
    onDone();
  };
  // A rebuilding node may have lost the newest ring. Until enough sources have confirmed its ring,
  // one of them may be a former replica that still has purged keys.
  const heard = new Set<Address>();
  const onAnswer = (from: Address) => {
    if (!partial || heard.size >= needed) return true;
    if (heard.add(from).size < needed) return false;
    streams.requestAgain(sessions.filter(({ source }) => source !== from && heard.has(source)));
    return true;
  };
  const sessions = sources.map((source): StreamSession => {
    const handlers = { onDone: onSource, onStalled, onAnswer: () => onAnswer(source) };
    return streams.begin({ source, epoch, partial, accepts, ...handlers }, ranges);
  });
  return sessions;
}
