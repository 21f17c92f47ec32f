/** Adds to the recorded operations of a run what its clocks imply about the expiry of keys. */

import { type Change, changeOf } from '../../../hash-table/data/change';
import { isAtomicOperation, type OperationName } from '../../../hash-table/messages/store-messages';
import { EFFECTS } from '../../../hash-table/requests/operations';
import type { HistoryOperation } from '../../linearizability/model';
import { type ExpiringOutput, NEVER, type TimeRange } from '../../linearizability/models/expiring';
import type { WatchedInput } from '../../linearizability/models/watched';
import type { ClockBounds } from '../../state/clock-bounds';
import type { RecordedOperation } from '../../trackers/operation-recorder';

export interface ExpiryRules {
  readonly clocks: ClockBounds;
  /** The latest tick at which an operation with an unknown outcome can take effect. */
  readonly lastTick: number;
  /** How many ticks early, and how many ticks late, a key may expire beyond what the clocks allow. */
  readonly earlyTicks: number;
  readonly lateTicks: number;
}

export interface ExpiringOperation extends HistoryOperation<WatchedInput, ExpiringOutput> {
  /** The operation that describes this one in a conflict. */
  readonly source: RecordedOperation;
}

/**
 * Returns the input for `storeModel`: the operations, with late reads marked, and an `expire`
 * operation for each TTL that may have ended.
 */
export function plainHistory(
  operations: readonly RecordedOperation[],
  { clocks, lastTick, earlyTicks, lateTicks }: ExpiryRules,
): RecordedOperation[] {
  const keys = new Set(
    operations.flatMap(({ key, ttlTicks }) => (ttlTicks === undefined ? [] : key)),
  );
  const deadlines = new Map<string, number>();
  const expiries: RecordedOperation[] = [];
  for (const write of operations) {
    const { key, input, ttlTicks = Infinity } = write;
    const value = input.type === 'change' ? input.written : 'value' in input ? input.value : null;
    if (!keys.has(key) || typeof value !== 'string') continue;
    const [from, to] = ticksOf(write, lastTick);
    // The TTL counts from the write's timestamp, which can stem from any earlier clock reading.
    const deadline = clocks.highest(0, to) + ttlTicks + lateTicks;
    const name = nameOf(key, value);
    deadlines.set(name, Math.max(deadline, deadlines.get(name) ?? 0));
    if (ttlTicks === Infinity) continue;
    const invokedAt = clocks.firstTickAt(clocks.lowest(from, to) + ttlTicks - earlyTicks, from);
    if (invokedAt <= lastTick) expiries.push(expiryOf(write, value, invokedAt));
  }
  const marked = operations.map((read): RecordedOperation => {
    const { key, input, output } = read;
    if (!keys.has(key) || input.type !== 'read' || typeof output !== 'string') return read;
    const deadline = deadlines.get(nameOf(key, output)) ?? Infinity;
    const isLate = clocks.lowest(...ticksOf(read, lastTick)) >= deadline;
    return isLate ? { ...read, input: { type: 'read', isLate } } : read;
  });
  return [...marked, ...expiries];
}

/** Returns the keys that got one value twice. `plainHistory` cannot tell which write's TTL applies. */
export function rewrittenKeys(operations: readonly RecordedOperation[]): Set<string | undefined> {
  const written = new Set<string>();
  const keys = new Set<string | undefined>();
  for (const { key, input, output } of operations) {
    if (output !== true || input.type === 'delete' || !('value' in input)) continue;
    const name = nameOf(key, input.value);
    if (written.has(name)) keys.add(key);
    written.add(name);
  }
  return keys;
}

/** Returns the input for `expiringModel`. */
export function expiringHistory(
  operations: readonly RecordedOperation[],
  { clocks, lastTick, earlyTicks, lateTicks }: ExpiryRules,
  hasConsensus: boolean,
): ExpiringOperation[] {
  const needed = new Set(operations.map((each) => watchName(each, each.command?.watch)));
  return operations.flatMap((source): ExpiringOperation[] => {
    const { key, invokedAt, completedAt, command } = source;
    const operation = source.input.type as OperationName;
    // The model tells an overflow from a value that is not an integer, but this result does not.
    if (operation === 'increment' && source.output === false) return [];
    const change = command?.change ?? changeOfRecorded(source);
    const [from, to] = ticksOf(source, lastTick);
    const now = clocks.lowest(from, to);
    const [earliest, latest] =
      change.expiry === 'after' ? [now, clocks.highest(hasConsensus ? from : 0, to)] : [0, 0];
    const range: TimeRange = [earliest + change.time, latest + change.time];
    const expiry = { keep: undefined, never: NEVER, after: range, at: range }[change.expiry];
    const roundKey =
      hasConsensus && (command !== undefined || isAtomicOperation(operation)) ? key : undefined;
    const mayBePast = change.expiry === 'at' && change.time <= clocks.highest(from, to);
    const begun = watchName(source, command?.name === 'WATCH' ? source.result?.number : undefined);
    const input = {
      type: 'change',
      change,
      expiry,
      now: now - lateTicks,
      mayBePast,
      roundKey,
      begins: needed.has(begun) ? begun : undefined,
      needs: watchName(source, command?.watch),
    } as const;
    const output = outputOf(source);
    const own = { key, input, output, invokedAt, completedAt, source };
    if (expiry !== range || (output?.status ?? 'applied') !== 'applied') return [own];
    const endsFrom = clocks.firstTickAt(range[0] - earlyTicks, from);
    if (endsFrom > lastTick) return [own];
    const expired = expiryOf(source, change.operand, endsFrom);
    return [own, { key, input: { type: 'expire', expiry }, invokedAt: endsFrom, source: expired }];
  });
}

function nameOf(key: string | undefined, value: string): string {
  return JSON.stringify([key, value]);
}

function watchName({ client }: RecordedOperation, watch: string | undefined): string | undefined {
  return watch && `${client} ${watch}`;
}

function ticksOf(
  { invokedAt, completedAt }: RecordedOperation,
  lastTick: number,
): [number, number] {
  return [Math.floor(invokedAt), Math.floor(completedAt ?? lastTick)];
}

function expiryOf(
  { key, event }: RecordedOperation,
  value: string,
  invokedAt: number,
): RecordedOperation {
  const input = { type: 'expire', value } as const;
  return { key, input, output: undefined, invokedAt, completedAt: undefined, event };
}

function changeOfRecorded({ input, ttlTicks }: RecordedOperation): Change {
  if (input.type === 'read') return changeOf({});
  return changeOf({
    operand: 'value' in input ? input.value : '',
    expected: 'expected' in input ? input.expected : '',
    expiry: ttlTicks === undefined ? 'never' : 'after',
    time: ttlTicks ?? 0,
    ...EFFECTS[input.type as OperationName],
    ...('isBlind' in input && input.isBlind && { condition: 'always' }),
  });
}

function outputOf({
  input,
  output,
  command,
  result,
}: RecordedOperation): ExpiringOutput | undefined {
  if (command !== undefined && result !== undefined) {
    const { status, existed, previous, number } = result;
    const { returns } = command.change;
    if (returns === 'token') return { status, existed };
    return returns === 'previous' ? { status, existed, previous } : { status, existed, number };
  }
  if (output === undefined) return undefined;
  if (input.type === 'read')
    return {
      status: 'applied',
      existed: output !== null,
      previous: output === null ? '' : String(output),
    };
  if (typeof output === 'string') return { status: 'applied', number: output };
  if (output === true) return { status: 'applied' };
  return input.type === 'compareAndSet'
    ? { status: 'unmet', existed: output !== null }
    : { status: 'unmet' };
}
