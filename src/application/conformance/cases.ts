/** The conformance cases for membership protocols. */

import { type ConformanceCase, ms } from './case';
import { EXTENDED_CASES } from './extended-cases';

const OTHERS = ['n1', 'n2', 'n4', 'n5'] as const;
const NEWCOMERS = ['n4', 'n5', 'n6', 'n7', 'n8'] as const;

/**
 * The conformance cases. Most wait for one failure detection time (`notice`) before injecting
 * faults, so that the cluster has formed.
 */
export const CASES: readonly ConformanceCase[] = [
  {
    name: 'join',
    what: 'late nodes join',
    removals: 'none',
    nodes: 7,
    later: ['n5', 'n6', 'n7'],
    faults: ({ notice, blink }) => [
      { at: ms(notice), start: 'n5' },
      { at: ms(notice + blink), start: ['n6', 'n7'] },
    ],
    last: ({ notice, blink }) => notice + blink,
  },
  {
    name: 'introducers',
    what: 'a node joins through any live introducer',
    removals: 'none',
    nodes: 6,
    introducers: ['n1', 'n2', 'n3'],
    later: ['n6'],
    faults: ({ notice }) => [
      { at: ms(notice), crash: ['n1', 'n2'] },
      { at: ms(2 * notice), start: 'n6' },
    ],
    last: ({ notice }) => 2 * notice,
  },
  {
    name: 'founders',
    what: 'two groups that started apart merge',
    removals: 'none',
    introducers: ['n1', 'n2'],
    faults: ({ notice }) => [
      {
        at: '0ms',
        partition: {
          groups: [
            ['n1', 'n3'],
            ['n2', 'n4', 'n5'],
          ],
          for: ms(notice),
        },
      },
    ],
    last: ({ notice }) => notice,
  },
  {
    name: 'leave',
    what: 'a node that leaves is not suspected',
    removals: 'none',
    unsuspected: 3,
    faults: ({ notice }) => [{ at: ms(notice), leave: 'n3' }],
    last: ({ notice }) => notice,
  },
  {
    name: 'leave-return',
    what: 'a node that left can rejoin',
    removals: 'none',
    faults: ({ notice }) => [
      { at: ms(notice), leave: 'n3' },
      { at: ms(2 * notice), start: 'n3' },
    ],
    last: ({ notice }) => 2 * notice,
  },
  {
    name: 'crash',
    what: 'a crashed node is removed',
    removals: 'none',
    faults: ({ notice }) => [{ at: ms(notice), crash: 'n3' }],
    last: ({ notice }) => notice,
  },
  {
    name: 'crashes',
    what: 'several nodes that crash at once are removed',
    removals: 'none',
    nodes: 8,
    faults: ({ notice }) => [{ at: ms(notice), crash: ['n3', 'n4', 'n5'] }],
    last: ({ notice }) => notice,
  },
  {
    name: 'newcomers',
    what: 'newcomers do not keep a crashed node in the views',
    removals: 'none',
    nodes: 8,
    // List the nodes that start later as seed nodes too, so that each one also contacts those that
    // started before it.
    introducers: ['n1', 'n4', 'n5', 'n6', 'n7', 'n8'],
    later: NEWCOMERS,
    faults: ({ notice }) => [
      { at: ms(notice), crash: 'n3' },
      ...NEWCOMERS.map((node, i) => ({ at: ms((1.5 + i / 2) * notice), start: node })),
    ],
    last: ({ notice }) => 3.5 * notice,
  },
  {
    name: 'restart-unnoticed',
    what: 'a node restarts before it is suspected',
    removals: 'none',
    returns: 3,
    faults: ({ notice, blink }) => [
      { at: ms(notice), crash: { nodes: 'n3', restartAfter: ms(blink) } },
      // Even a blink can raise a suspicion, and refuting that also announces the restart.
      { at: ms(2 * notice), crash: { nodes: 'n4', restartAfter: ms(1) } },
    ],
    last: ({ notice }) => 2 * notice + 1,
  },
  {
    name: 'restart-suspected',
    what: 'a node restarts while it is suspected',
    removals: 'none',
    faults: ({ notice }) => [
      { at: ms(notice), crash: 'n3' },
      { when: { event: 'suspected', member: 'n3' }, start: 'n3' },
    ],
    last: ({ notice }) => 2 * notice,
  },
  {
    name: 'restart-removed',
    what: 'a node restarts after it was removed',
    removals: 'none',
    faults: ({ notice }) => [
      { at: ms(notice), crash: { nodes: 'n3', restartAfter: ms(1.5 * notice) } },
    ],
    last: ({ notice }) => 2.5 * notice,
  },
  {
    name: 'restart-wiped',
    what: 'a node restarts with an empty disk',
    removals: 'none',
    faults: ({ notice }) => [
      { at: ms(notice), crash: { nodes: 'n3', restartAfter: ms(1.5 * notice), wipe: true } },
    ],
    last: ({ notice }) => 2.5 * notice,
  },
  {
    name: 'restarts',
    what: 'three restarts in a row',
    removals: 'none',
    returns: 3,
    faults: ({ notice, blink }) =>
      [0, 2, 4].map((after) => ({
        at: ms(notice + after * blink),
        crash: { nodes: 'n3', restartAfter: ms(blink) },
      })),
    last: ({ notice, blink }) => notice + 5 * blink,
  },
  {
    name: 'pause-short',
    what: 'a short pause causes no removal',
    removals: 'none',
    requires: 'patience',
    faults: ({ notice, blink }) => [{ at: ms(notice), pause: { nodes: 'n3', for: ms(blink) } }],
    last: ({ notice, blink }) => notice + blink,
  },
  {
    name: 'pause-long',
    what: 'a node removed during a long pause returns',
    removals: 'some',
    faults: ({ notice }) => [{ at: ms(notice), pause: { nodes: 'n3', for: ms(2 * notice) } }],
    last: ({ notice }) => 3 * notice,
  },
  {
    name: 'partition-short',
    what: 'a short partition causes no removal',
    removals: 'none',
    requires: 'patience',
    faults: ({ notice, blink }) => [
      {
        at: ms(notice),
        partition: {
          groups: [
            ['n1', 'n2'],
            ['n3', 'n4', 'n5'],
          ],
          for: ms(blink),
        },
      },
    ],
    last: ({ notice, blink }) => notice + blink,
  },
  {
    name: 'partition-long',
    what: 'two halves that removed each other merge',
    removals: 'some',
    faults: ({ notice }) => [
      {
        at: ms(notice),
        partition: {
          groups: [
            ['n1', 'n2'],
            ['n3', 'n4', 'n5'],
          ],
          for: ms(2 * notice),
        },
      },
    ],
    last: ({ notice }) => 3 * notice,
  },
  {
    name: 'one-way',
    what: 'a long one-way partition heals',
    removals: 'any',
    faults: ({ notice }) => [
      {
        at: ms(notice),
        partition: { groups: [['n3'], OTHERS], oneWay: true, for: ms(2 * notice) },
      },
    ],
    last: ({ notice }) => 3 * notice,
  },
  {
    name: 'introducer-down',
    what: 'joiners wait for the introducer',
    removals: 'none',
    nodes: 6,
    later: ['n5', 'n6'],
    faults: ({ notice }) => [
      { at: ms(notice), crash: { nodes: 'n1', restartAfter: ms(2 * notice) } },
      { at: ms(1.5 * notice), start: ['n5', 'n6'] },
    ],
    last: ({ notice }) => 3 * notice,
  },
  {
    name: 'loss',
    what: '10% of messages are lost',
    removals: 'none',
    requires: 'loss',
    network: { loss: '10%' },
    faults: ({ notice }) => [
      { at: ms(notice), crash: 'n5' },
      // Stop dropping messages, so that the membership views can converge.
      { at: ms(3 * notice), link: { loss: '0%' } },
    ],
    last: ({ notice }) => 3 * notice,
  },
  {
    name: 'chaos',
    what: 'views converge after loss, duplication and reordering',
    removals: 'any',
    faults: ({ notice }) => [
      {
        at: '0ms',
        link: { loss: '30%', duplicate: '20%', reorder: '20%', for: ms(3 * notice) },
      },
      { at: ms(notice), crash: { nodes: 'n4', restartAfter: ms(notice) } },
    ],
    last: ({ notice }) => 3 * notice,
  },
  ...EXTENDED_CASES,
];
