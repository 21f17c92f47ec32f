/** The faults of `faults`: what a step may do, with what each takes. */

import { FILES } from '../../node/storage/log-files';
import { DISK_ERRORS } from '../../simulation/disk';
import { type Fault, onKey, onNodes, onOne, only, settings } from './step-form';
import {
  count,
  duration,
  flag,
  host,
  node,
  partsPerMillion,
  placedText,
  share,
  shift,
  text,
  word,
} from './kinds';
import { latency } from './latency';
import { list, map, pair } from './map';
import { groups, nodeTarget, target } from './target';

const DRIFT_PPM_MAX = 900_000;

const undone = duration('It ends after this time.');
const wipe = flag('Their stored data is lost.');
const moved = node('The node that joins or leaves the ring.');
const by = node('The node that receives the command; default: the lowest live owner.');
const ifOutdated = flag(
  'Skip a node unless every other node has recorded a later state of it. Only then is an old copy certain to be detected.',
);

export const FAULTS = {
  crash: onNodes(target('Nodes crash.'), {
    restartAfter: duration('They restart after this time ...'),
    wipe: flag('Their stored data is lost: they restart with an empty disk.'),
    unsynced: word(
      'The power fails: files lose everything that was not synced (`lost`), or all but a random part of its beginning (`torn`). Without it only the process dies.',
      ['lost', 'torn'],
    ),
  }),
  start: onNodes(target('Nodes start: again (a restart), or for the first time (a join).'), {
    wipe,
  }),
  leave: onNodes(nodeTarget('Nodes leave: they say goodbye and stop.')),
  pause: onNodes(
    target(
      'Nodes are paused: their timers and messages wait. A node that several pauses hold goes on when the last of them has ended.',
    ),
    { for: undone },
  ),
  resume: onNodes(
    target(
      'Paused nodes go on, whatever pauses hold them. A step with the id `p resume` ends the pause `p` alone.',
    ),
  ),
  partition: onKey(
    'No message gets from one group to another.',
    'groups',
    groups('Groups of nodes; nodes in no group are not affected.'),
    { oneWay: flag('Only messages from the first group to the others are lost.'), for: undone },
  ),
  link: settings(
    'Links change; of several changes the latest wins.',
    {
      latency: latency('How long their messages take.', { becomes: 'delay' }),
      loss: share('Messages that are lost.'),
      duplicate: share('Share of messages that are duplicated.'),
      reorder: share('Share of messages that are delayed a second time.'),
      capacity: count('Messages in flight on each link; further ones are dropped.', { min: 1 }),
      cut: flag('No message gets through.'),
      hold: flag('Messages wait, in order, until no step holds the link.'),
    },
    {
      from: target('Links from these nodes ...', { without: 'all' }),
      to: target('... to these.', { without: 'all' }),
      messages: list(
        'Only these kinds of messages, such as `[ping, ack]`.',
        text('A kind of message.'),
        { without: 'all' },
      ),
      for: undone,
    },
  ),
  heal: only(placedText('Undoes the `partition` or `link` of the step with this id.')),
  lose: only(
    map(
      'One message is lost.',
      { from: host('Its sender.'), to: host('Its receiver.') },
      {
        order: count('Which of the messages sent over that link in that tick; the first is 0.', {
          default: 0,
        }),
      },
    ),
    { at: 'when the message is sent' },
  ),
  clock: onNodes(
    target('Clocks of nodes go wrong.'),
    {
      drift: partsPerMillion('They run fast by this much, or slow if it is below 0.', {
        most: DRIFT_PPM_MAX,
        becomes: 'driftPpm',
      }),
      step: shift('The wall clock jumps by this much; timers do not notice.', {
        becomes: 'stepTicks',
      }),
    },
    { changes: ['drift', 'step'] },
  ),
  addOwner: onOne('The operator adds an owner to the ring.', 'node', moved, {
    replaces: node(
      'The owner, up or down, whose place on the ring it takes: nobody else has to copy anything.',
    ),
    by,
  }),
  removeOwner: onOne('The operator removes an owner from the ring.', 'node', moved, { by }),
  forceRemove: onNodes(
    nodeTarget(
      'The operator force-removes dead owners, which needs no majority. Writes that only they stored are lost.',
    ),
    { by },
  ),
  disk: onNodes(
    nodeTarget('Disks of nodes go wrong.'),
    {
      slow: duration('Every operation takes this much longer; 0s ends it.', {
        min: 0,
        becomes: 'slowTicks',
      }),
      slowSync: duration('Every sync takes this much longer; 0s ends it.', {
        min: 0,
        becomes: 'slowSyncTicks',
      }),
      fails: list(
        'What fails from now on: writes, of which only a part is written, syncs, or reads; `[]` ends it. A node whose disk fails ends itself.',
        word('What fails.', DISK_ERRORS),
      ),
      restartAfter: duration('A node that ends itself meanwhile restarts after this time.'),
      full: flag('The disk is full; `full: false` ends it.'),
      rot: word('A random bit of this file on the disk flips ...', FILES),
      bytes: pair(
        '... in one of the bytes from the first to the second; in any unless given.',
        count('An offset in the file.'),
        'offsets',
      ),
    },
    { changes: ['slow', 'slowSync', 'fails', 'full', 'rot'] },
  ),
  backup: onNodes(
    nodeTarget(
      'Copies the data directories of nodes, replacing their previous backups. Needs `preset: production`.',
    ),
  ),
  restore: onNodes(
    nodeTarget(
      'Replaces the data directories of nodes with their backups. Running nodes restart. Skips nodes without an earlier `backup`.',
    ),
    { ifOutdated },
  ),
  clone: onNodes(nodeTarget('Starts the backups of running nodes beside them, on another port.'), {
    ifOutdated,
  }),
  changeAddress: onNodes(
    nodeTarget(
      'Moves nodes to new ports. Running nodes restart with an updated `--join` list. Needs `preset: production`.',
    ),
  ),
} satisfies Readonly<Record<string, Fault>>;
