/** The keys of a fault step other than its action: its id and trigger options. */

import { count, duration, moment, node, locatedText, text, word } from '../core/scalar-kinds';
import { list, map } from '../core/container-kinds';
import { lines } from './operations';

const OCCURRENCES_MAX = 100_000;

export const namingKeys = {
  id: text("Unique id, which seeds the step's random choices.", {
    implicitDefault: 'action and trigger',
  }),
  during: word(
    "Ties the step to a client's `withFaults`. The step's times count from the first call of that function, and the fault ends before the call returns.",
    ['faults'],
  ),
  announce: lines,
};

export const windowKeys = {
  from: moment('Start of an `every` or `when` step.', {
    implicitDefault: 'one interval for `every`, the start for `when`',
  }),
  to: moment('End of an `every` or `when` step.', {
    implicitDefault: 'the end',
  }),
};

export const whenKeys = {
  after: duration('Delay between the `when` event and the step.', { implicitDefault: '1 tick' }),
  times: count('Maximum number of times that `when` triggers the step.', {
    min: 1,
    max: OCCURRENCES_MAX,
    implicitDefault: 1,
  }),
};

export const event = map(
  'An event pattern.',
  { event: locatedText('Event kind, such as `removed`, `crashed` or an event of a custom store.') },
  {
    node: node('Match only events that occur on this node.'),
    member: node('Match only events about this member.'),
    key: text('Match only events about this key.'),
    messages: list('Match only `sent` events of these message kinds.', text('A message kind.')),
  },
);
