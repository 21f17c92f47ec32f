/** Describes the operations of a linearizability conflict. */

import type { Change, ChangeResult } from '../../../hash-table/data/change';
import { storeModel } from '../../linearizability/models/store';
import { formatValue } from '../../linearizability/models/values';
import type { RecordedOperation } from '../../trackers/operation-recorder';
import { formatDuration, formatTime } from '../../../common/time-format';

export function describeRecorded(operation: RecordedOperation, tickMicros?: number): string {
  const { input, output, ttlTicks, command, result } = operation;
  if (command !== undefined) {
    const { change, watch } = command;
    const name = watch === undefined ? command.name : `watched ${command.name}`;
    return [
      name,
      ...argumentsOf(change, tickMicros),
      ...(result ? resultOf(change, result) : []),
    ].join(' ');
  }
  if (input.type === 'expire' && input.value === '') return 'expire';
  const ttl = ttlTicks === undefined ? '' : ` for ${formatDuration(ttlTicks, tickMicros)}`;
  return storeModel.describe!(input, output) + ttl;
}

function argumentsOf(
  { condition, expected, action, operand, offset, expiry, time }: Change,
  tickMicros?: number,
): string[] {
  const test = condition === 'equal' ? formatValue(expected) : condition;
  return [
    operand === '' ? '' : formatValue(operand),
    action === 'setRange' ? `at offset ${offset}` : '',
    {
      keep: '',
      never: action === 'keep' ? 'to no TTL' : '',
      after: `for ${formatDuration(time, tickMicros)}`,
      at: `until ${formatTime(time, tickMicros)}`,
    }[expiry],
    condition === 'always' ? '' : `(if ${test})`,
  ].filter((part) => part !== '');
}

function resultOf(
  { returns }: Change,
  { status, existed, previous, number }: ChangeResult,
): string[] {
  const found = existed ? (returns === 'previous' ? formatValue(previous) : 'a value') : 'nothing';
  if (status !== 'applied') return [`found ${found} and had no effect`];
  return [`found ${found}`, ...(number === '' ? [] : [`and returned ${number}`])];
}
