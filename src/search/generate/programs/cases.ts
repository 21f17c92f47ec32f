/** Lists each fault that applies at each line of some programs. */

import type { FaultKindName } from '../../../common/fault-kinds';
import { omitUndefined } from '../../../common/omit-undefined';
import type { Address } from '../../../host/base/address';
import type { CallName } from '../../../runtime/machine/system-calls';
import type { Interrupt } from '../../../scenario/model/fault-plan';
import type { CallLine } from '../call-lines';
import type { ProgramProbe } from './probe';

/** One fault at one line. */
export interface Case {
  readonly name: FaultKindName;
  /** Such as `crash after write`. */
  readonly title: string;
  readonly line: string;
  readonly step: Interrupt;
  /** The number of calls that the line makes on each machine, in a run without faults. */
  readonly counts: ReadonlyMap<Address, number>;
  /** If the fault hits all but one call of a broadcast, the number of calls in that. */
  readonly fanOut?: number;
  /** Whether the line runs only after a crash, which must therefore precede the fault. */
  readonly followsCrash?: boolean;
}

type Fault = Pick<Interrupt, 'interrupt' | 'before' | 'unsynced'>;

interface Row {
  readonly name: FaultKindName;
  readonly title: string;
  readonly fault: Fault;
  readonly calls: readonly CallName[];
  readonly needs?: 'broadcast' | 'request' | 'server' | 'disk';
}

const row = (
  name: FaultKindName,
  title: string,
  fault: Fault,
  calls: CallName[],
  needs?: Row['needs'],
): Row => ({ name, title, fault, calls, ...(needs && { needs }) });
const at = (interrupt: Fault['interrupt']): Fault => ({ interrupt, before: 'call' });
const after = (interrupt: Fault['interrupt']): Fault => ({ interrupt, before: 'return' });

/**
 * The faults that find the most bugs come first. A crash before a call is the same as one after the
 * previous call that had an effect, except that `open` may empty a file just before its `write`.
 */
const ROWS: readonly Row[] = [
  row('delay', 'all but one delayed', at('delay'), ['send'], 'broadcast'),
  row('delay', 'delayed', at('delay'), ['send']),
  row('delay', 'held', at('hold'), ['send'], 'request'),
  row(
    'power-failure',
    'power failure after',
    { ...after('crash'), unsynced: 'torn' },
    ['write'],
    'disk',
  ),
  row(
    'restart',
    'crash after',
    after('crash'),
    ['rename', 'send', 'write', 'truncate', 'unlink'],
    'server',
  ),
  row('restart', 'crash before', at('crash'), ['write'], 'server'),
  row(
    'power-failure',
    'power failure after',
    { ...after('crash'), unsynced: 'lost' },
    ['send', 'rename'],
    'disk',
  ),
  row('reset', 'reset before', at('reset'), ['send', 'receive']),
  row('split-read', 'split', at('split-read'), ['receive']),
  row('full-disk', 'short', at('short-write'), ['write'], 'disk'),
  row(
    'disk-error',
    'EIO from',
    at('disk-error'),
    ['write', 'fsync', 'rename', 'read', 'truncate', 'unlink'],
    'server',
  ),
];

/** The timeouts from this length on are usually those of idle connections, and not of requests. */
const IDLE_TIMEOUT_TICKS = 4000;
const LONG_TIMEOUT_TICKS_MAX = 30_000;
const DEFAULT_TIMEOUT_TICKS = 1000;
/** A held request waits for this many timeouts, because its retry may follow a backoff. */
const HOLD_TIMEOUTS = 4;

/** Returns a time that outlasts the timeouts of the programs' requests. */
export function lateTicksOf({ timeouts }: ProgramProbe): number {
  const timeout = timeouts.findLast((each) => each < IDLE_TIMEOUT_TICKS) ?? timeouts[0];
  return Math.ceil(1.25 * (timeout ?? DEFAULT_TIMEOUT_TICKS));
}

/** The machines that are not among `servers` get only network faults. */
export function casesOf(probe: ProgramProbe, servers: readonly Address[]): Case[] {
  const lateTicks = lateTicksOf(probe);
  const applies = ({ needs, fault }: Row, { example, fanOut }: CallLine) => {
    const isPossible =
      'connection' in example ||
      fault.interrupt === 'crash' ||
      !['send', 'receive'].includes(example.name);
    const met = {
      broadcast: example.isRequest === true && fanOut > 2,
      request: example.isRequest === true,
      server: servers.includes(example.host),
      disk: probe.writers.includes(example.host),
    };
    return isPossible && (needs === undefined || met[needs]);
  };
  const ofLines = (lines: readonly CallLine[]) =>
    ROWS.flatMap((each) =>
      each.calls.flatMap((call) =>
        lines
          .filter((line) => line.name === call && applies(each, line))
          .map(({ line, counts, fanOut }): Case => {
            const { name, title, fault } = each;
            const ticks = { delay: lateTicks, hold: HOLD_TIMEOUTS * lateTicks }[
              fault.interrupt as string
            ];
            const step = { ...fault, call, ...omitUndefined({ line, for: ticks }) };
            return {
              name,
              title: `${title} ${call}`,
              line: line ?? 'a package',
              step,
              counts,
              ...(each.needs === 'broadcast' && { fanOut }),
            };
          }),
      ),
    );
  const ofCommands = probe.commands.flatMap(({ command, line, host, skip }) =>
    (servers.includes(host) ? (['reset', 'crash'] as const) : (['reset'] as const)).flatMap(
      (interrupt) =>
        (['send', 'reply'] as const).map((before): Case => ({
          name: interrupt === 'crash' ? 'restart' : 'reset',
          title: `${interrupt} ${before === 'send' ? 'before' : 'after'} ${command}`,
          line,
          step: { interrupt, before, command, distinct: true, skip },
          counts: new Map([[host, 1]]),
        })),
    ),
  );
  const ofCalls = ofLines(probe.lines);
  // A long timeout cannot be told from that of an idle connection, so it gets cases of its own.
  const longest = probe.timeouts.findLast((each) => each <= LONG_TIMEOUT_TICKS_MAX) ?? 0;
  const hasLongTimeout = longest > IDLE_TIMEOUT_TICKS && longest >= lateTicks;
  const ofLongTimeouts = ofCalls
    .filter(({ step }) => hasLongTimeout && step.interrupt === 'hold')
    .map((each): Case => ({
      ...each,
      title: 'long delayed send',
      step: { ...each.step, interrupt: 'delay', for: Math.ceil(1.25 * longest) },
    }));
  const ofRestarts = ofLines(probe.restartLines).map((each) => ({
    ...each,
    title: `${each.title} in a restart`,
    followsCrash: true,
  }));
  return [...ofCommands, ...ofCalls, ...ofRestarts, ...ofLongTimeouts];
}
