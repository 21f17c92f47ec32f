/** `owners`: lists, adds, removes or replaces the nodes that own token ranges in a real cluster. */

import { setTimeout as pause } from 'node:timers/promises';
import type { Argv } from 'yargs';
import { InputError, quoteInput } from '../../../common/input-error';
import { ConnectionError } from '../../../server/client/resp-client';
import { command, collectPositionals } from '../../flags/command';
import { confirm, YES_FLAG } from '../../terminal/confirm';
import {
  connectionFlags,
  DEFAULT_PORT,
  readClientCredentials,
  withConnectionHint,
  withCredentialFlags,
  withHostFlag,
} from '../../flags/connection-flags';
import { isChanging, type OwnersStatus, describeProgress } from './owners-status';
import { CLI_NAME } from '../../terminal/cli-name';
import { RingClient, UndecidedError } from './ring-client';
import { type Column, formatTable } from '../../terminal/table';
import { formatZoneTable } from '../../terminal/zone-table';
import { printLine, printProse, warn } from '../../terminal/terminal';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { textFlag } from '../../flags/flag-types';

/** Interval between polls of a ring change's progress. */
const POLL_MS = 200;

const ABORTED = 1;
const UNDECIDED = 3;
const INTERRUPTED = 130;

interface OwnersSubcommand {
  readonly usage: string;
  /** The number of node IDs that the subcommand takes. */
  readonly nodes: number | 'one or more';
  /** Whether the subcommand may lose data, and so needs confirmation. */
  readonly isForced?: boolean;
  readonly startMessage?: (...ids: string[]) => string;
  readonly isDone: (owners: readonly string[], ...ids: string[]) => boolean;
  readonly doneMessage: (...ids: string[]) => string;
}

const CHANGES: Readonly<Record<string, OwnersSubcommand>> = {
  add: {
    usage: 'add NODE',
    nodes: 1,
    startMessage: (id) => `Adding ${id} to the ring and streaming data for its new token ranges.`,
    isDone: (all, id) => all.includes(id),
    doneMessage: (id) => `${id} is now an owner.`,
  },
  remove: {
    usage: 'remove NODE',
    nodes: 1,
    startMessage: (id) =>
      `Removing ${id} from the ring and streaming its data to the remaining nodes.`,
    isDone: (all, id) => !all.includes(id),
    doneMessage: (id) => `${id} has left the ring. You can stop it and delete its data directory.`,
  },
  replace: {
    usage: 'replace OLD NEW',
    nodes: 2,
    startMessage: (old, id) =>
      `Replacing ${old} with ${id} and streaming the data of ${old} to ${id}.`,
    isDone: (all, old, id) => all.includes(id) && !all.includes(old),
    doneMessage: (old, id) =>
      `${id} has replaced ${old}. You can stop ${old} and delete its data directory.`,
  },
  'force-remove': {
    usage: 'force-remove NODE...',
    nodes: 'one or more',
    isForced: true,
    startMessage: () => 'Re-replicating data from the surviving replicas.',
    isDone: (all, ...ids) => !ids.some((id) => all.includes(id)),
    doneMessage: (...ids) => `Removed from the ring: ${ids.join(' ')}.`,
  },
  'reset-votes': {
    usage: 'reset-votes',
    nodes: 0,
    isForced: true,
    isDone: () => true,
    doneMessage: () => 'All ring members can vote on ring changes again.',
  },
};

export const owners = command({
  name: 'owners',
  words: '[change..]',
  describe: 'Show or change the ring membership of a running cluster',
  flags: ownersFlags,
  run: async ({ change: words, host, port, passwordFile, tlsCa, yes, _: rest }) => {
    const [name, ...ids] = collectPositionals(words, rest, 'owners');
    const change = name === undefined ? undefined : parseSubcommand(name, ids);
    if (yes && change?.isForced !== true) {
      throw new InputError('--yes', 'this flag applies only to force-remove and reset-votes');
    }
    const server = { host, port: parseIntegerFlag('--port', port, 1, 65_535) };
    const access = readClientCredentials({ passwordFile, tlsCa });
    const ring = await withConnectionHint(RingClient.connect(server, access));
    try {
      const flags = connectionFlags({ host, port, passwordFile, tlsCa });
      if (change === undefined) {
        printStatus(await ring.status(), flags);
        return 0;
      }
      if (change.isForced === true) {
        await confirm(await ring.plan(name!, ...ids), yes);
        printLine('Waiting for all remaining ring members to accept the change.');
        await ring.startChange(name!, 'CONFIRM', ...ids);
      } else await ring.startChange(name!, ...ids);
      return await followChange(ring, ids, change, flags);
    } catch (error) {
      if (!(error instanceof UndecidedError)) throw error;
      warn(error.message);
      return UNDECIDED;
    } finally {
      ring.close();
    }
  },
});

function parseSubcommand(name: string, ids: readonly string[]): OwnersSubcommand {
  const change = Object.hasOwn(CHANGES, name) ? CHANGES[name] : undefined;
  if (change === undefined) {
    throw new InputError(
      quoteInput(name),
      `unknown subcommand; use one of ${Object.keys(CHANGES).join(', ')}`,
    );
  }
  if (change.nodes === 'one or more' ? ids.length > 0 : ids.length === change.nodes) return change;
  if (change.nodes === 0) throw new InputError(name, 'takes no node IDs');
  throw new InputError(name, `wrong number of node IDs; usage: ${CLI_NAME} owners ${change.usage}`);
}

const COLUMNS: readonly Column[] = [
  { head: 'node', align: 'left' },
  { head: 'state', align: 'left' },
  { head: 'ring', align: 'left' },
];
const ZONE_COLUMN: Column = { head: 'zone', align: 'left' };

function printStatus(status: OwnersStatus, flags: string): void {
  const { members, owners: all, zones, nodeZones } = status;
  const ids = [...new Set([...all, ...members])].sort((a, b) =>
    a.localeCompare(b, 'en', { numeric: true }),
  );
  const rows = ids.map((id) => [
    id,
    members.includes(id) ? 'up' : 'down',
    all.includes(id) ? 'owner' : 'not an owner',
    ...(nodeZones.size === 0 ? [] : [nodeZones.get(id) ?? '-']),
  ]);
  const down = all.filter((id) => !members.includes(id));
  printLine(formatTable(nodeZones.size === 0 ? COLUMNS : [...COLUMNS, ZONE_COLUMN], rows));
  if (zones.length > 0) printLine(formatZoneTable(zones, all.length, down));
  const progress = describeProgress(status);
  if (progress !== undefined) printLine(progress);
  printProblems(status.problems, flags);
  if (progress !== undefined || status.problems.length > status.warnings.length) return;
  if (down.length === 0) printLine('All ring members are up, and no ring change is in progress.');
  else
    printLine(
      `These nodes are down but still own token ranges: ${down.join(' ')}. Restart or replace them.`,
    );
}

function printProblems(problems: OwnersStatus['problems'], flags: string): void {
  for (const { problem, fix, command } of problems) {
    printProse(`${problem} ${fix}`);
    if (command !== '') printLine(`  ${CLI_NAME} ${command}${flags}`);
  }
}

/** Waits for an accepted ring change to finish, and returns the exit code. */
async function followChange(
  ring: RingClient,
  ids: readonly string[],
  { startMessage, isDone, doneMessage }: OwnersSubcommand,
  flags: string,
): Promise<number> {
  if (startMessage !== undefined) {
    printLine(startMessage(...ids));
    printLine('Press Ctrl-C to stop waiting; the ring change will continue.');
  }
  const onInterrupt = () => exitOnInterrupt(flags);
  process.once('SIGINT', onInterrupt);
  const { owners: all } = await pollUntilDone(ring, ids, flags);
  process.off('SIGINT', onInterrupt);
  if (isDone(all, ...ids)) {
    printLine(doneMessage(...ids));
    return 0;
  }
  warn(
    'The ring change was aborted: a joining node was down for too long, or an operator canceled the change.',
  );
  return ABORTED;
}

function exitOnInterrupt(flags: string): never {
  printLine(
    `The ring change is still in progress. To check its status, run: ${CLI_NAME} owners${flags}`,
  );
  process.exit(INTERRUPTED);
}

/**
 * Polls the ring status until the ring changes for the given nodes have finished, printing progress
 * updates.
 */
async function pollUntilDone(
  ring: RingClient,
  ids: readonly string[],
  flags: string,
): Promise<OwnersStatus> {
  let shownBlocker: string | undefined;
  let lastProgress: string | undefined;
  try {
    for (;;) {
      const status = await ring.status();
      const isFirstPoll = lastProgress === undefined;
      if (isFirstPoll) printProblems(status.warnings, flags);
      if (!ids.some((id) => isChanging(status, id))) return status;
      const progress = describeProgress(status);
      if (progress !== lastProgress) printLine(progress!);
      lastProgress = progress;
      const blocker = status.isBlocked ? status.problems[0]?.problem : undefined;
      const problems = status.problems.filter((each) => !status.warnings.includes(each));
      if (blocker !== undefined && blocker !== shownBlocker) printProblems(problems, flags);
      shownBlocker = blocker;
      await pause(POLL_MS);
    }
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error;
    throw new InputError(
      error.place,
      `${error.problem}; the ring change is still in progress; check its status on another node`,
    );
  }
}

function ownersFlags(flags: Argv) {
  return withCredentialFlags(withHostFlag(flags))
    .positional('change', {
      type: 'string',
      array: true,
      describe: `Ring change to make: ${Object.values(CHANGES)
        .map(({ usage }) => usage)
        .join(', ')}. By default, shows the status`,
    } as const)
    .options({
      port: textFlag('Port of any node in the cluster', { default: DEFAULT_PORT }),
      yes: YES_FLAG,
    })
    .example('$0 owners', 'Show the ring members and the status of the current ring change')
    .example('$0 owners remove node3', 'Remove node3 from the ring permanently');
}
