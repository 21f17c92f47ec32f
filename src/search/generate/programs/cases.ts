/** Lists each fault that applies at each line of some programs. */

import type { FaultKindName } from '../../../common/fault-kinds';
import { omitUndefined } from '../../../common/omit-undefined';
import type { Address } from '../../../host/base/address';
import { formatSite } from '../../../runtime/process-types';
import type { Interrupt } from '../../../scenario/model/fault-plan';
import { CALL_FAULTS, type Fault, type Place } from '../call-faults';
import { type Aim, aimAt, type CallLine } from '../call-lines';
import { lateTicksOf, outlasting, PATIENCE_TICKS } from './lengths';
import { IDLE_TICKS, type ProgramProbe } from './probe';
import type { Provocation } from './provocations';
import type { ProgramTargets } from './targets';

/** One fault at one line. */
export interface Case {
  readonly name: FaultKindName;
  /** Such as `crash after write`. */
  readonly title: string;
  readonly line: string;
  readonly step: Interrupt;
  /** The number of calls that the line has made on each machine, in the probe that found it. */
  readonly counts: ReadonlyMap<Address, number>;
  /** If the fault hits all but one call of a broadcast, the number of calls in that. */
  readonly fanOut?: number;
  /** The time of the only call that the fault is meant for. */
  readonly at?: number;
  /** The fault without which the line does not run. */
  readonly provocation?: Provocation;
}

/** A held request, or a lasting fault, outlasts this many timeouts, and the backoffs between them. */
const RETRY_TIMEOUTS = 4;
/** The most timeouts that are set only once, and get a case each. */
const RARE_TIMEOUTS_MAX = 4;

/**
 * The machines that are not servers get only network faults.
 * @param healthy the probe without faults
 */
export function casesOf(
  probe: ProgramProbe,
  healthy: ProgramProbe,
  targets: ProgramTargets,
): Case[] {
  const { lines, commands } = probe;
  const writing = lines.flatMap(({ name, counts }) => (name === 'write' ? [...counts.keys()] : []));
  const applies = ({ needs }: Place, { interrupt }: Fault, { example, fanOut }: CallLine) => {
    const { host, name, isRequest = false } = example;
    const isPossible =
      'connection' in example || interrupt === 'crash' || !['send', 'receive'].includes(name);
    const isServer = targets.servers.includes(host);
    const met = {
      broadcast: isRequest && fanOut > 2,
      request: isRequest,
      server: isServer,
      disk: isServer && [...targets.writers, ...writing].includes(host),
    };
    return isPossible && (needs === undefined || met[needs]);
  };
  const ofCalls = CALL_FAULTS.flatMap(({ name, fault, places }) =>
    places.flatMap((place) =>
      place.calls.flatMap((call) =>
        lines
          .filter((line) => line.name === call && applies(place, fault, line))
          .flatMap((line) => byMethod(caseOf(name, fault, place, line, healthy), line)),
      ),
    ),
  );
  const paths = [...new Set([...healthy.commands, ...commands])];
  const aimed = commands.map((each) => ({ ...each, aim: aimAt(each, paths) }));
  const ofCommands = aimed.flatMap(({ command, host, aim }) =>
    (targets.servers.includes(host) ? (['reset', 'crash'] as const) : (['reset'] as const)).flatMap(
      (interrupt) =>
        (['send', 'reply'] as const).map((before): Case => ({
          name: interrupt === 'crash' ? 'restart' : 'reset',
          title: `${interrupt} ${before === 'send' ? 'before' : 'after'} ${command}${viaOf(aim.via)}`,
          line: aim.line ?? 'a package',
          step: { interrupt, before, command, ...aim, skip: 0 },
          counts: new Map([[host, 1]]),
        })),
    ),
  );
  return [
    ...ofCommands,
    ...ofCalls,
    ...ofLongTimeouts(ofCalls, healthy),
    ...(probe === healthy ? ofRareTimeouts(probe) : []),
  ];
}

const viaOf = (via: Aim['via'] = []) => via.map(({ line }) => ` via ${line}`).join('');

function caseOf(
  name: FaultKindName,
  fault: Fault,
  { title, before, needs, isLasting, isHalfOpen }: Place,
  { name: call, line, via, counts, fanOut, example }: CallLine,
  healthy: ProgramProbe,
): Case {
  const late = lateTicksOf(healthy);
  const retries = RETRY_TIMEOUTS * late;
  // Repeatedly delayed requests all arrive after their sender has given up.
  const ticks = { delay: isLasting ? retries + late : late, hold: retries }[
    fault.interrupt as string
  ];
  const options = omitUndefined({
    line,
    via,
    for: ticks,
    lastsTicks: isLasting && retries,
    idleTicks: call === 'idle' ? IDLE_TICKS : undefined,
    halfOpen: healthy.windows.length > 0 ? isHalfOpen : undefined,
  });
  return {
    name,
    title: `${title} ${call === 'idle' ? 'an idle connection' : call}${viaOf(via)}`,
    line: line ?? 'a package',
    step: { ...fault, before, call: example.name, ...options },
    counts,
    ...(needs === 'broadcast' && { fanOut }),
  };
}

/** A lost or late write matters more than a read from the same line, so each gets its own cases. */
function byMethod(each: Case, { methods }: CallLine): Case[] {
  if (methods.size < 2) return [each];
  return Array.from(methods, ([key, counts]) => ({
    ...each,
    title: `${each.title} of ${key}`,
    step: { ...each.step, key },
    counts,
  }));
}

/** A long timeout cannot be told from that of an idle connection, so it gets cases of its own. */
function ofLongTimeouts(cases: readonly Case[], healthy: ProgramProbe): Case[] {
  const longest = healthy.timeouts.findLast((each) => each <= PATIENCE_TICKS) ?? 0;
  if (longest < lateTicksOf(healthy)) return [];
  return cases
    .filter(({ step }) => step.interrupt === 'hold' || step.call === 'connect')
    .map((each) => ({
      ...each,
      title: each.title.replace(/^\w+/, 'long delayed'),
      step: { ...each.step, interrupt: 'delay', for: outlasting(longest) },
    }));
}

/** Only one request can run into such a timeout, so its time aims the delay. */
function ofRareTimeouts({ rareTimeouts }: ProgramProbe): Case[] {
  const reachable = rareTimeouts.filter(({ ms }) => ms <= PATIENCE_TICKS);
  return reachable.slice(-RARE_TIMEOUTS_MAX).map(({ ms, at, request }) => ({
    name: 'delay',
    title: `${request.name} delayed past its timeout of ${ms} ms`,
    line: formatSite(request.site) || 'a package',
    step: { interrupt: 'delay', before: 'call', call: request.name, for: outlasting(ms), skip: 0 },
    counts: new Map([[request.host, 1]]),
    at,
  }));
}
