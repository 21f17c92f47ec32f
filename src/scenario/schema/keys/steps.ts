/** The keys of a fault step other than its action: its id and trigger options. */

import { count, duration, moment, node, locatedText, text } from '../core/scalar-kinds';
import { map } from '../core/container-kinds';
import { lines } from './operations';

const OCCURRENCES_MAX = 100_000;

export const namingKeys = {
  id: text("Unique id, which also seeds the step's random choices.", {
    implicitDefault: 'action and trigger',
  }),
  announce: lines,
};

export const everyKeys = {
  from: moment('With `every`: time of the first occurrence.', { implicitDefault: 'one interval' }),
  to: moment('With `every`: latest time of an occurrence.', { implicitDefault: 'the end' }),
};

export const whenKeys = {
  after: duration('With `when`: delay after the event.', { implicitDefault: '1 tick' }),
  times: count('With `when`: maximum number of occurrences.', {
    min: 1,
    max: OCCURRENCES_MAX,
    implicitDefault: 1,
  }),
};

export const event = map(
  'An event pattern.',
  { event: locatedText('Event kind, such as `removed` or `crashed`.') },
  {
    node: node('Match only events on this node.'),
    member: node('Match only events about this node.'),
    key: text('Match only events about this key.'),
  },
);
