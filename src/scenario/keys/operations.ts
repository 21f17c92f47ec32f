/** The scripted parts of a workload: `workload.operations` and `workload.announcements`. */

import { KEY_BYTES_MAX } from '../../node/store/record';
import { OPERATIONS } from '../../node/store/store-messages';
import { shown } from '../input-error';
import { isWithoutValue, NO_LIFETIME } from '../require-operations';
import { REPLICAS_MAX } from '../require-store';
import { MadeNames } from '../yaml/made-names';
import { count, duration, moment, node, text, word } from './kinds';
import { list, map } from './map';

export const lines = list('Lines to print when this step runs.', text('A line to print.'));

export const operation = map(
  'A scripted operation.',
  {
    at: moment('Start time.'),
    operation: word(
      '`create` needs a new key, `read`, `update` and `delete` an existing one, and `put` accepts either. `create` is not a lock: a concurrent `create` may overwrite it.',
      OPERATIONS,
    ),
    key: text(`Key, 1 to ${KEY_BYTES_MAX} bytes of UTF-8.`),
  },
  {
    value: text(
      'Value to store, at most 1 MB. For `read` and `delete`, the expected value, which is only logged.',
      { default: '' },
    ),
    coordinator: node('Node that receives the request.', { without: 'a random live node' }),
    quorum: count('Quorum for this operation, at most `n`.', {
      min: 1,
      max: REPLICAS_MAX,
      without: '`r` or `w`',
    }),
    ttl: duration('Time to live of the value.', { without: 'no expiry', becomes: 'ttlTicks' }),
    id: text('Unique id.', { usually: 'derived from the other keys' }),
    announce: lines,
  },
);

const all = list('Scripted operations, in addition to those of `clients`.', operation);

export const operations: typeof all = {
  ...all,
  build: (found, setting, path) => {
    const { values } = setting;
    const ids = new MadeNames();
    return found.map((each, i) => {
      const place = [...path, i];
      const id = each.id ?? ids.make(`${each.operation} ${each.key} at ${each.at.text}`);
      if (each.id !== undefined && !ids.take(id)) {
        values.report([...place, 'id'], `two operations have the id ${shown(id)}`);
      }
      values.name(place, id);
      if (each.ttl !== undefined && isWithoutValue(each.operation)) {
        values.report([...place, 'ttl'], NO_LIFETIME, [...place, 'operation']);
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
const announced = list('Lines to print during the run.', announcement);

export const announcements: typeof announced = {
  ...announced,
  build: (found, setting, path) => {
    for (const [i, each] of found.entries()) {
      setting.values.name([...path, i], each.lines.join('\n'));
    }
    return announced.build(found, setting, path);
  },
};
