/** The actions that a fault step can perform, with their parameters. */

import { FILES } from '../../../node/storage/file-names';
import { DISK_ERRORS } from '../../../simulation/disk';
import {
  type FaultSyntax,
  keyedFault,
  nodeFault,
  keyedFaultWithShorthand,
  simpleFault,
  settingsFault,
} from './fault-syntax';
import {
  count,
  duration,
  flag,
  host,
  node,
  partsPerMillion,
  locatedText,
  share,
  shift,
  text,
  word,
} from '../core/scalar-kinds';
import { latency } from './latency';
import { list, map, pair } from '../core/container-kinds';
import { groups, nodeTarget, target } from './target';

const DRIFT_PPM_MAX = 900_000;

const faultDuration = duration('Duration of the fault.');
const wipe = flag('Erase the disk before starting.');
const changedOwner = node('Node that joins or leaves the ring.');
const by = node('Node that receives the command.', { implicitDefault: 'lowest live owner' });
const ifOutdated = flag(
  'Skip a node unless all other nodes have recorded a newer state of it, which guarantees that a stale copy is detected.',
);

export const FAULTS = {
  crash: nodeFault(target('Crashes nodes.'), {
    restartAfter: duration('Delay before the nodes restart.'),
    wipe: flag('Erase the disk before restarting.'),
    unsynced: word(
      'Simulate a power failure: files lose all unsynced data (`lost`) or keep a random prefix of it (`torn`). By default only the process dies.',
      ['lost', 'torn'],
    ),
  }),
  start: nodeFault(target('Starts or restarts nodes.'), {
    wipe,
  }),
  leave: nodeFault(nodeTarget('Stops nodes gracefully, notifying their peers.')),
  pause: nodeFault(
    target('Pauses nodes, delaying their timers and messages until all overlapping pauses end.'),
    { for: faultDuration },
  ),
  resume: nodeFault(
    target('Ends all pauses of the nodes. A step with the id `p resume` ends only the pause `p`.'),
  ),
  partition: keyedFault(
    'Drops all messages between groups of nodes.',
    'groups',
    groups('Groups to separate; unlisted nodes are unaffected.'),
    { oneWay: flag('Drop only messages from the first group to the others.'), for: faultDuration },
  ),
  link: settingsFault(
    'Changes network links. If changes overlap, the latest wins.',
    {
      latency: latency('Message delay, in the format of `network.latency`.', { field: 'delay' }),
      loss: share('Probability that a message is lost.'),
      duplicate: share('Probability that a message is duplicated.'),
      reorder: share('Probability that a message is delayed twice.'),
      capacity: count('Maximum messages in flight per link; the excess is dropped.', { min: 1 }),
      cut: flag('Drop all messages.'),
      hold: flag('Queue messages in order until no step holds the link.'),
    },
    {
      from: target('Senders to affect.', { implicitDefault: 'all' }),
      to: target('Receivers to affect.', { implicitDefault: 'all' }),
      messages: list('Message kinds to affect, such as `[ping, ack]`.', text('A message kind.'), {
        implicitDefault: 'all',
      }),
      for: faultDuration,
    },
  ),
  heal: simpleFault(locatedText('Undoes the `partition` or `link` step with this id.')),
  lose: simpleFault(
    map(
      'Drops one message.',
      { from: host('Sender.'), to: host('Receiver.') },
      {
        order: count('Zero-based index among the messages sent on that link in that tick.', {
          default: 0,
        }),
      },
    ),
    { at: 'the time when the message is sent' },
  ),
  clock: nodeFault(
    target('Skews the clocks of nodes.'),
    {
      drift: partsPerMillion('Clock drift; negative values run slow.', {
        most: DRIFT_PPM_MAX,
        field: 'driftPpm',
      }),
      step: shift('Jump of the wall clock; timers are unaffected.', {
        field: 'stepTicks',
      }),
    },
    { changes: ['drift', 'step'] },
  ),
  addOwner: keyedFaultWithShorthand('Adds an owner to the ring.', 'node', changedOwner, {
    replaces: node(
      'Owner (up or down) whose tokens the new node takes over, so that no other node streams in data.',
    ),
    by,
  }),
  removeOwner: keyedFaultWithShorthand('Removes an owner from the ring.', 'node', changedOwner, {
    by,
  }),
  forceRemove: nodeFault(
    nodeTarget('Removes dead owners without a majority. Writes that only they stored are lost.'),
    { by },
  ),
  disk: nodeFault(
    nodeTarget('Injects disk faults.'),
    {
      slow: duration('Extra latency per operation; `0s` clears it.', {
        min: 0,
        field: 'slowTicks',
      }),
      slowSync: duration('Extra latency per fsync; `0s` clears it.', {
        min: 0,
        field: 'slowSyncTicks',
      }),
      fails: list(
        'Operations that fail from now on; `[]` clears them. Failed writes are partial. A node exits when its disk fails.',
        word('A disk operation.', DISK_ERRORS),
      ),
      restartAfter: duration('Delay before restarting a node that exited because of `fails`.'),
      full: flag('Make the disk full; `false` clears it.'),
      rot: word('File in which to flip a random bit.', FILES),
      bytes: pair(
        'First and last offset at which `rot` may flip the bit. By default, the whole file.',
        count('A byte offset in the file.'),
        'offsets',
      ),
    },
    { changes: ['slow', 'slowSync', 'fails', 'full', 'rot'] },
  ),
  backup: nodeFault(
    nodeTarget(
      'Copies the data directories of nodes, replacing their previous backups. Needs `preset: production`.',
    ),
  ),
  restore: nodeFault(
    nodeTarget(
      'Replaces the data directories of nodes with their backups. Running nodes restart. Skips nodes without an earlier `backup`.',
    ),
    { ifOutdated },
  ),
  clone: nodeFault(
    nodeTarget('Starts copies of running nodes from their backups, on other ports.'),
    {
      ifOutdated,
    },
  ),
  changeAddress: nodeFault(
    nodeTarget(
      'Moves nodes to new ports. Running nodes restart with an updated `--join` list. Needs `preset: production`.',
    ),
  ),
} satisfies Readonly<Record<string, FaultSyntax>>;
