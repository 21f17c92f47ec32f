/** The `network` section of a scenario file. */

import { count, end, flag, moment, share, size, word } from '../core/scalar-kinds';
import { latency } from './latency';
import { zoneLatency } from './zone-latency';
import { withShorthand, map } from '../core/container-kinds';

const IN_FLIGHT_MAX = 10_000_000;

export const network = map(
  'Message delay and loss.',
  {},
  {
    latency: latency('Message delay: a constant or a distribution.', {
      default: '1ms',
      inCourse: 1,
      field: 'delay',
    }),
    loss: withShorthand(
      share('Probability that a message is lost.'),
      'probability',
      map(
        'Message loss, optionally limited to a time window.',
        { probability: share('Probability that a message is lost.') },
        {
          from: moment('Start of the window.', { default: '0s', field: 'firstTick' }),
          to: end('End of the window, inclusive.', { field: 'lastTick' }),
        },
        { implicitDefault: '0%' },
      ),
    ),
    zoneLatency,
    selfMessages: word(
      "How a node's messages to itself travel. With `local`, they have no delay or loss, as on a real node, and no link fault or limit affects them. With `network`, they are like all others, as in the course's EmulNet.",
      ['network', 'local'],
      { implicitDefault: '`local` if `realistic` and there are no programs' },
    ),
    refuseConnections: flag(
      'Whether a process that has crashed or stopped closes its connections and refuses new ones, so that clients and production nodes need not wait for a timeout. A power failure or a partition is still silent.',
      { implicitDefault: 'true if `realistic`' },
    ),
    duplicate: share('Probability that a message is duplicated.', { implicitDefault: '0%' }),
    reorder: share(
      'Probability that a message takes a second `latency`, so that messages that take only one can overtake it.',
      {
        implicitDefault: '0%',
      },
    ),
    linkCapacity: count('Messages in flight on each link, beyond which messages are dropped.', {
      min: 1,
      max: IN_FLIGHT_MAX,
      implicitDefault: 'no limit',
    }),
    maxMessageSize: size(
      'A larger message is dropped or, if it carries a stored value, split into fragments that must all arrive.',
      {
        max: 1_000_000,
        implicitDefault: 'no limit (3983B with `tick: course`)',
        field: 'maxMessageBytes',
      },
    ),
    limitRequests: flag(
      'Whether `maxMessageSize` applies to the requests, replies and datagrams of async plug-ins.',
      { implicitDefault: 'true if `maxMessageSize` is set' },
    ),
    localhost: word(
      "What `localhost` reaches in users' code: its `own` machine, or with `shared` whichever machine listens on the port, as if all ran on one computer.",
      ['own', 'shared'],
      { implicitDefault: '`own`' },
    ),
    splitReads: flag("Whether the seed splits some of a plug-in's TCP reads.", {
      implicitDefault: true,
    }),
    maxInFlight: count(
      'Messages in flight in the whole network, beyond which messages are dropped.',
      {
        min: 1,
        max: IN_FLIGHT_MAX,
        builderDefault: 30_000,
      },
    ),
  },
);
