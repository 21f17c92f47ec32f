/** The scripted parts of a workload: `workload.operations` and `workload.announcements`. */

import { KEY_BYTES_MAX } from '../../../hash-table/data/record';
import { ALL_OPERATIONS } from '../../../hash-table/messages/store-messages';
import { quoteInput } from '../../../common/input-error';
import { isWithoutValue, TTL_NOT_APPLICABLE } from '../../sections/workload';
import { REPLICAS_MAX } from '../../sections/cluster-limits';
import { UniqueIds } from '../core/unique-ids';
import { count, duration, moment, node, text, word } from '../core/scalar-kinds';
import { list, map } from '../core/container-kinds';

export const lines = list('Lines to print when this step runs.', text('A line to print.'));

export const operation = map(
  'A scripted operation.',
  {
    at: moment('Start time.'),
    operation: word(
      '`create` fails if the key exists, and `read`, `update` and `delete` fail if it does not. These tests are atomic only with `replication.atomic`. `put` creates or updates. `setIfAbsent`, `compareAndSet` and `increment` are atomic, and need `replication.atomic`.',
      ALL_OPERATIONS,
    ),
    key: text(`Key, 1 to ${KEY_BYTES_MAX} bytes of UTF-8.`),
  },
  {
    value: text(
      'Value to store, at most 1 MiB. For `read` and `delete`, the value is logged but not checked. For `increment`, it is the integer to add.',
      { default: '' },
    ),
    expected: text('Value that the key must have.', {
      implicitDefault: 'required for `compareAndSet`',
    }),
    coordinator: node('Node that receives the request.', { implicitDefault: 'a random live node' }),
    quorum: count('Quorum for this operation, at most `n`.', {
      min: 1,
      max: REPLICAS_MAX,
      implicitDefault: '`r` or `w`',
    }),
    ttl: duration('Time to live of the value.', {
      implicitDefault: 'no expiry',
      field: 'ttlTicks',
    }),
    basedOn: text(
      'Id of the read that this write is based on. With vector clocks, the write replaces only the values that this read returned.',
      { implicitDefault: 'the write replaces all older values' },
    ),
    id: text('Unique id of the operation.', { builderDefault: 'derived from the other keys' }),
    announce: lines,
  },
);

const operationList = list('Operations to run at fixed times.', operation);

export const operations: typeof operationList = {
  ...operationList,
  build: (found, setting, path) => {
    const { values } = setting;
    const ids = new UniqueIds();
    return found.map((each, i) => {
      const place = [...path, i];
      const id = each.id ?? ids.generate(`${each.operation} ${each.key} at ${each.at.text}`);
      if (each.id !== undefined && !ids.reserve(id)) {
        values.report([...place, 'id'], `two operations have the id ${quoteInput(id)}`);
      }
      values.name(place, id);
      if (each.ttl !== undefined && isWithoutValue(each.operation)) {
        values.report([...place, 'ttl'], TTL_NOT_APPLICABLE, [...place, 'operation']);
      }
      return operation.build({ ...each, id }, setting, place);
    });
  },
};

const announcement = map(
  'Lines to print at a given time.',
  { at: moment('Time to print the lines.'), lines },
  {},
);
const announcementList = list(
  'Lines to print during the run, as in `[{ at: 1s, lines: [hello] }]`.',
  announcement,
);

export const announcements: typeof announcementList = {
  ...announcementList,
  build: (found, setting, path) => {
    for (const [i, each] of found.entries()) {
      setting.values.name([...path, i], each.lines.join('\n'));
    }
    return announcementList.build(found, setting, path);
  },
};
