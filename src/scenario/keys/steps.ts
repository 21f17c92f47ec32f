/** The keys of a fault step other than its action: its id and trigger options. */

import { count, duration, moment, node, placedText, text } from './kinds';
import { map } from './map';
import { lines } from './operations';

const OCCURRENCES_MAX = 100_000;

export const naming = {
  id: text("Unique id, which also seeds the step's random choices.", {
    without: 'action and trigger',
  }),
  announce: lines,
};

export const ofEvery = {
  from: moment('With `every`: time of the first occurrence.', { without: 'one interval' }),
  to: moment('With `every`: latest time of an occurrence.', { without: 'the end' }),
};

export const ofWhen = {
  after: duration('With `when`: delay after the event.', { without: '1 tick' }),
  times: count('With `when`: maximum number of occurrences.', {
    min: 1,
    max: OCCURRENCES_MAX,
    without: 1,
  }),
};

export const event = map(
  'An event pattern.',
  { event: placedText('Event kind, such as `removed` or `crashed`.') },
  {
    node: node('Match only events on this node.'),
    member: node('Match only events about this node.'),
    key: text('Match only events about this key.'),
  },
);
