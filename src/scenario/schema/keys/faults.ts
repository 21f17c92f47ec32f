/** The actions that a fault step can perform, with their parameters. */

import { VALUE_BYTES_MAX } from '../../../hash-table/data/record';
import { ALL_OPERATIONS } from '../../../hash-table/messages/store-messages';
import { FILES } from '../../../hash-table/storage/file-names';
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
  decimal,
  duration,
  flag,
  host,
  node,
  partsPerMillion,
  locatedText,
  share,
  shift,
  size,
  text,
  word,
} from '../core/scalar-kinds';
import { latency } from './latency';
import { list, map, pair } from '../core/container-kinds';
import {
  fixedNodes,
  groups,
  nodeOrList,
  nodeTarget,
  target,
  TARGET_OR_ALL,
  targetOrAll,
} from './target';
import { LOAD_FACTOR_MAX } from '../../sections/cluster-limits';
import { INTERRUPTS } from '../../model/app-events';
import { CALL_NAMES } from '../../../runtime/machine/system-calls';

const DRIFT_PPM_MAX = 900_000;
const BURST_MAX = 100_000;

const faultDuration = duration('Duration of the fault.');
const wipe = flag('Erase the disk first.');
const changedOwner = nodeOrList(
  'Node that joins or leaves the ring, or a list of nodes that do so one after the other.',
);
const by = node('Node that receives the request.', {
  implicitDefault: 'the lowest-numbered live owner',
});
const ifOutdated = flag(
  'Skip a node unless every other node can detect that its backup is outdated. An undetected old backup can bring back deleted keys.',
);
const anchor = map(
  'The code of `line`, by which the step finds it after an edit. A search saves it in each reproducer. Only names, numbers and the words of strings are compared.',
  { code: text('The code of the line.') },
  {
    above: text('The code before it, which tells equal lines apart.'),
    below: text('The code after it.'),
    repeated: flag('Whether the file had this code more than once when the anchor was saved.'),
  },
);

export const FAULTS = {
  crash: nodeFault(target('Crashes nodes.'), {
    restartAfter: duration('Delay before the nodes restart.'),
    wipe: flag('Erase the disk first.'),
    unsynced: word(
      'Power failure: files lose their unsynced data (`lost`) or keep a random prefix of it (`torn`). By default, that data survives.',
      ['lost', 'torn'],
    ),
  }),
  start: nodeFault(target('Starts or restarts nodes.'), {
    wipe,
  }),
  leave: nodeFault(
    nodeTarget(
      'Stops nodes gracefully, notifying their peers. Sends SIGTERM to an app.',
      ({ apps = [] }) => apps,
    ),
    { restartAfter: duration('Delay before the nodes restart.') },
  ),
  stop: nodeFault(
    nodeTarget(
      'Stops nodes as SIGTERM stops `serve`; they remain members. Needs `preset: production`.',
    ),
    { restartAfter: duration('Delay before the nodes restart.') },
  ),
  rollingRestart: nodeFault(
    targetOrAll(
      'Restarts nodes or servers one at a time, and waits until each is ready. The default target is `all`.',
    ),
    {
      downFor: duration('Time from the exit of a node to its start.', {
        default: '2s',
        field: 'restartAfter',
      }),
      gap: duration('Time from when a node is ready until the next one stops.', {
        min: 0,
        default: '1s',
        field: 'gapTicks',
      }),
      waitToStop: duration(
        'With `preset: production`, the longest wait until `/may-stop` lets a node stop. By default, a node does not ask.',
        { field: 'waitToStopTicks' },
      ),
      byZone: flag('Restart the selected nodes of each zone together.'),
      crash: flag('Crash each node instead of stopping it gracefully.', { field: 'crashes' }),
    },
    {},
    TARGET_OR_ALL,
  ),
  pause: nodeFault(
    target(
      'Pauses nodes, which delays their timers and messages. If pauses overlap, a node resumes when the last one ends.',
    ),
    { for: faultDuration },
  ),
  resume: nodeFault(
    target(
      'Resumes paused nodes. To end just one of several overlapping pauses, such as the step with the id `p`, give this step the id `p resume`.',
    ),
  ),
  partition: keyedFault(
    'Drops all messages between groups of nodes.',
    'groups',
    groups('Groups to separate. Other nodes are unaffected.'),
    { oneWay: flag('Drop only messages from the first group to the others.'), for: faultDuration },
  ),
  link: settingsFault(
    'Changes network links. For each setting, the latest step takes precedence.',
    {
      latency: latency('Message delay, in the format of `network.latency`.', { field: 'delay' }),
      loss: share('Probability that a message is lost.'),
      duplicate: share('Probability that a message is duplicated.'),
      reorder: share(
        'Probability that a message takes a second `latency`, so that messages that take only one can overtake it.',
      ),
      capacity: count('Messages in flight on each link, beyond which messages are dropped.', {
        min: 1,
      }),
      bandwidth: size(
        'Bytes that each sender transmits per 1,000 ticks on the selected links together. Further messages wait.',
      ),
      cut: flag('Drop all messages on the selected links.'),
      hold: flag(
        'Queue messages until the last `hold` on the link ends, then deliver them in order.',
      ),
    },
    {
      from: target('Change only links from these nodes.', { implicitDefault: 'all' }),
      to: target('Change only links to these nodes.', { implicitDefault: 'all' }),
      messages: list(
        'Change only these message kinds, such as `[ping, ack]`.',
        text('A message kind.'),
        {
          implicitDefault: 'all',
        },
      ),
      operations: list(
        'Change only the requests and replies that serve these operations, such as `[read]`.',
        word('An operation.', ALL_OPERATIONS),
        { implicitDefault: 'all messages' },
      ),
      for: faultDuration,
    },
  ),
  slow: nodeFault(
    nodeTarget('Slows down the CPUs of nodes, even across restarts. Needs `cluster.cpu`.'),
    {
      by: decimal(
        'Factor by which each message takes longer. If steps overlap, the largest applies.',
        { min: 1, max: LOAD_FACTOR_MAX, default: 2, field: 'factor' },
      ),
      for: faultDuration,
    },
  ),
  surge: keyedFault(
    "Multiplies the workload's `ratePerClient`, or divides its `thinkTime`.",
    'by',
    decimal('Factor by which clients send more often. If steps overlap, the largest applies.', {
      min: 1,
      max: LOAD_FACTOR_MAX,
    }),
    { for: faultDuration },
  ),
  heal: simpleFault(
    locatedText('Undoes the `partition`, `link`, `slow` or `surge` step with this id.'),
  ),
  lose: simpleFault(
    map(
      'Drops one message, which must be sent exactly at the time `at`.',
      {
        from: host('Sender of the message.'),
        to: host('Receiver of the message.'),
      },
      {
        order: count(
          'Which message to drop if the link carries several in that tick; 0 is the first.',
          {
            default: 0,
          },
        ),
      },
    ),
    { at: 'the time when the message is sent' },
  ),
  clock: nodeFault(
    target('Skews the clocks of nodes.'),
    {
      drift: partsPerMillion('Clock drift; negative is slow.', {
        most: DRIFT_PPM_MAX,
        field: 'driftPpm',
      }),
      step: shift('Jump of the wall clock. Timers are unaffected.', {
        field: 'stepTicks',
      }),
    },
    { changes: ['drift', 'step'] },
  ),
  addOwner: keyedFaultWithShorthand(
    'Adds a node to the ring as a token owner.',
    'node',
    changedOwner,
    {
      replaces: node('Owner, up or down, whose tokens the new node takes over.'),
      by,
      spare: flag(
        'Whether a production node starts as a spare, which waits for this step instead of adding itself.',
        { implicitDefault: 'true' },
      ),
    },
  ),
  removeOwner: keyedFaultWithShorthand('Removes an owner from the ring.', 'node', changedOwner, {
    by,
  }),
  forceRemove: nodeFault(
    nodeTarget('Removes dead owners without a majority. Writes stored only on them are lost.'),
    { by },
  ),
  disk: nodeFault(
    nodeTarget('Injects disk faults into nodes or servers.', ({ apps = [] }) => apps),
    {
      slow: duration('Extra latency of each disk operation. `0s` ends it.', {
        min: 0,
        field: 'slowTicks',
      }),
      slowSync: duration('Extra latency of each fsync. `0s` ends it.', {
        min: 0,
        field: 'slowSyncTicks',
      }),
      stall: duration('Extra latency of each write to the `lsm` table. `0s` ends it.', {
        min: 0,
        field: 'stallTicks',
      }),
      fails: list(
        'Operations that fail, until a step sets `[]`. `write` includes truncations, renames and deletions. A failed write stores part of its data, and any failure makes the node exit.',
        word('A disk operation.', DISK_ERRORS),
      ),
      restartAfter: duration(
        'Delay before restarting a node that exited because of `fails` or `full`.',
      ),
      full: flag('Fill the disk, until a step sets `false`.'),
      rot: word(
        'File in which to flip a random bit. In the `table` of `lsm` storage, this corrupts a block of rows.',
        FILES,
      ),
      bytes: pair(
        'Limits `rot` to the byte offsets `[first, last]`.',
        count('A byte offset in the file.'),
        'offsets',
      ),
    },
    { changes: ['slow', 'slowSync', 'stall', 'fails', 'full', 'rot'] },
  ),
  plant: nodeFault(
    nodeTarget(
      'Stores a new version of a key on these nodes only. The checks treat it as a write that nobody acknowledged.',
    ),
    {
      key: text('The key.'),
      value: text('The value to store.'),
      tombstone: flag('Store a tombstone instead of a value.'),
    },
  ),
  repair: nodeFault(
    nodeTarget(
      'Makes nodes run anti-entropy now, and again until their keys agree with those of all live replicas. Needs `replication.antiEntropy`.',
    ),
  ),
  backup: nodeFault(
    nodeTarget(
      'Backs up the data directories of nodes, replacing any previous backups. Needs `preset: production`.',
    ),
  ),
  restore: nodeFault(
    nodeTarget(
      'Restores the data of nodes from their latest `backup`, if any, restarting those that are running.',
    ),
    { ifOutdated },
  ),
  clone: nodeFault(
    nodeTarget('Starts a duplicate of each node from its backup, on a different port.'),
    {
      ifOutdated,
    },
  ),
  changeAddress: nodeFault(
    nodeTarget(
      'Moves nodes to new ports. Running nodes restart with an updated `--join` list. Needs `preset: production`.',
    ),
  ),
  burst: keyedFault(
    'Makes clients send extra requests, without waiting for responses. Needs `preset: production`.',
    'clients',
    list('Clients that send the requests.', host('A client.')),
    {
      keys: list('Keys to use in turn.', text('A key.'), { implicitDefault: '`[hot]`' }),
      operations: list(
        'Operations to use in turn, each for one pass over the keys.',
        word('An operation.', ['read', 'put', 'delete', 'increment', 'expire']),
        { implicitDefault: '`[increment]`' },
      ),
      valueSize: size('Size of the values that `put` writes.', {
        max: VALUE_BYTES_MAX,
        implicitDefault: 'a few bytes',
        field: 'valueBytes',
      }),
      count: count('Number of requests per client.', {
        min: 1,
        max: BURST_MAX,
        implicitDefault: 'one for each key and operation',
      }),
      over: duration('Time over which the requests are spread evenly.', {
        min: 0,
        implicitDefault: '0s',
        field: 'overTicks',
      }),
      pipeline: flag(
        "Run each client's requests for a key one after another, as on a Redis connection. Not for library clients.",
      ),
      scan: flag('Also scan the keys of the cluster once. Needs library clients.'),
    },
  ),
  interrupt: keyedFault(
    'Injects a fault at the next matching Redis command of an app or, with `call`, system call of an app or an async plug-in.',
    'with',
    word(
      'The fault: `crash`, `pause`, `reset` (of a connection), `clock` (a step of the wall clock) or `terminate` (SIGTERM). With `call`, it can also be `delay`, `hold`, `split-read`, `disk-error`, `full-disk` or `short-write`.',
      INTERRUPTS.filter((fault) => fault !== 'power-failure'),
    ),
    {
      before: word(
        'Whether the fault falls before the call (`send` or `call`), or after it has taken effect but before the program sees its result (`reply` or `return`).',
        ['send', 'reply', 'call', 'return'],
        { default: 'send' },
      ),
      apps: list('Match only calls from these machines.', host('A machine that runs an app.'), {
        implicitDefault: 'all but clients and those with `mustFinish`',
      }),
      nodes: fixedNodes('Match only calls from a plug-in on these nodes.', {
        implicitDefault: 'all',
      }),
      call: word(
        'Match this system call, or `any` that can have the fault, instead of Redis commands.',
        ['any', ...CALL_NAMES],
      ),
      line: text('Match only calls that this line, such as `server.js:20`, makes or leads to.'),
      anchor,
      via: list(
        "Further lines that must be on the call's path, to select one use of a helper.",
        map('A line of the path.', { line: text('A file and a line.') }, { anchor }),
      ),
      command: text('Match only this Redis command or method of `ringsim/client`.'),
      key: text(
        'Match only calls on this key, path or peer, or with this name or method, such as `POST /vote` or `POST`.',
      ),
      skip: count('Number of matching calls to let pass first.', { implicitDefault: 0 }),
      distinct: flag(
        'Match only the first call of each command from each source line, so that `skip` counts a call in a loop once.',
      ),
      within: duration('Time after which the step stops waiting.', {
        implicitDefault: 'unlimited',
        field: 'withinTicks',
      }),
      lasts: duration(
        'Time for which the step also hits every further matching call, after its first.',
        { field: 'lastsTicks' },
      ),
      idle: duration(
        "Match a `receive` that has waited on an app's idle connection for this long, instead of one that gets data.",
        { field: 'idleTicks' },
      ),
      for: duration('Duration of a `pause` or a `delay`, or the longest `hold`.'),
      restartAfter: duration(
        'Delay before the process starts again after a `crash`, or after it exits because of the error.',
        {
          implicitDefault: "the app's `restartAfter`",
        },
      ),
      unsynced: word('Makes a `crash` at a system call a power failure, as in the `crash` step.', [
        'lost',
        'torn',
      ]),
      halfOpen: flag(
        "After a power failure, keep the other server's end of the call's connection half open when `withFaults` returns.",
      ),
      step: shift('Amount by which `clock` moves the wall clock.', { field: 'stepTicks' }),
    },
  ),
  upgrade: nodeFault(
    nodeTarget(
      "Restarts servers with their app's `upgrade` file, on the same disk. A server gets SIGTERM, and is killed if it still runs 10s later.",
      ({ apps = [] }) => apps,
    ),
    {
      restartAfter: duration(
        'Delay between the exit of the old version and the start of the new.',
        {
          implicitDefault: 'none',
        },
      ),
      rolling: flag('Wait until the servers of earlier `rolling` steps listen again.'),
      within: duration('With `rolling`, the wait after which the step is skipped.', {
        implicitDefault: 'unlimited',
        field: 'withinTicks',
      }),
      maxDowntime: duration(
        'With `rolling`, wait for the end of `withFaults` if the total downtime would exceed this.',
        { implicitDefault: 'unlimited' },
      ),
    },
  ),
  act: keyedFaultWithShorthand(
    "Runs one of the protocol's `actions`.",
    'name',
    text('Name of the action.'),
    {
      to: nodeTarget('Nodes that run it, if they are up. Default: a random live node.'),
      value: count('Number that the action receives.', {
        implicitDefault: 'one more than the highest so far',
      }),
    },
  ),
} satisfies Readonly<Record<string, FaultSyntax>>;
