/** The keys of `schedule`. */

import { ALL_OPERATIONS } from '../../../hash-table/messages/store-messages';
import { list, map } from '../core/container-kinds';
import { count, duration, flag, moment, node, text, word } from '../core/scalar-kinds';

const step = map(
  'One action with its options.',
  {},
  {
    at: moment('Time of the step. Either all steps have one, in ascending order, or none has.'),
    deliver: text('Delivers the latest waiting message of this kind. Needs `from` and `to`.'),
    operation: word('Starts an operation. Needs `key` and `to`.', ALL_OPERATIONS),
    act: text("Runs one of the protocol's `actions`. Needs `to`."),
    key: text('Key of the operation.'),
    value: text('Value of the operation or action.'),
    expected: text('Value that a `compareAndSet` requires.'),
    from: node('Sender of the message.'),
    to: node('Receiver of the message, operation or action.'),
    sentBy: moment('Ignores the messages that were sent after this time. Needs `at`.'),
    skip: count('Number of matching messages to pass over, from the latest.', { min: 0 }),
    duplicate: flag('Leaves a copy of the message waiting.'),
    wake: node(
      "Lets this node's timers fire as they become due, until the node sends a message or syncs its disk. In a timed schedule, which must then have `pause`, it fires the timers that are overdue.",
    ),
    once: flag('Makes an untimed `wake` fire only one timer.'),
    wait: duration('Lets this much time pass in an untimed schedule.', { field: 'waitTicks' }),
    stall: node("Stalls this node's disk at its next sync, until a `sync` step or a crash."),
    sync: node("Ends the stall of this node's disk."),
    restart: node('Crashes this node, and starts it one tick later. Its messages keep waiting.'),
    crash: node('Crashes this node.'),
    unsynced: word('Makes the restart or crash a power failure.', ['lost', 'torn']),
    start: node('Starts this node.'),
  },
);

export const schedule = map(
  "An explicit order of events for a custom store or protocol. The plug-in's messages wait until a step delivers them.",
  { steps: list('The steps, in order.', step) },
  {
    from: moment('Start of the schedule.', { default: '0 ticks' }),
    until: moment('End of the schedule, after which the run continues normally.', {
      implicitDefault: 'the end',
    }),
    maxDelay: duration('Time after which a waiting message arrives without a step.', {
      implicitDefault: 'never',
      field: 'maxDelayTicks',
    }),
    pause: flag(
      "Holds back each node's timers, as if the node were paused. A timer that is due fires only on a `wake` step, or just after the node handles another event.",
    ),
    wakeOnly: flag(
      'With `pause` in an untimed schedule, fires timers only on `wake` steps, so that their lengths do not affect the order.',
    ),
    seed: count("Seed of the plug-in's random numbers in an untimed schedule.", { min: 0 }),
    clientsFrom: moment('Earliest time at which an untimed schedule starts an operation.'),
    clientTimeout: duration(
      'Makes each operation of an untimed schedule wait up to this long for the previous one to end.',
      { field: 'clientTimeoutTicks' },
    ),
  },
);
