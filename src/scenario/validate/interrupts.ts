/** Validates the fault steps that are aimed at calls. */

import { type ErrorLocation, itemAt, withDetail } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { nodeName } from '../../host/base/address';
import { hasAsyncPlugin } from '../model/under-test';
import type { Interrupt, StepName } from '../model/fault-plan';
import { CALLS_OF_FAULT, callsOf, isBeforeCall, isDiskError } from '../model/interrupts';
import { appMachines } from '../model/machines';
import type { Scenario } from '../model/scenario';

export function requireInterrupt(
  step: Interrupt & StepName,
  index: number,
  scenario: Scenario,
): void {
  const place = itemAt('faults', step.id, index);
  requireHosts(place, step, scenario);
  const { interrupt: fault } = step;
  const options = [
    ['for', step.for, ['pause', 'delay', 'hold'].includes(fault), 'pause`, `delay` or `hold'],
    ['step', step.stepTicks, fault === 'clock', 'clock'],
  ] as const;
  const hint = fault === 'crash' && step.for !== undefined ? '; a crash takes `restartAfter`' : '';
  for (const [key, value, isNeeded, faults] of options) {
    if (value !== undefined && !isNeeded)
      throw new InputError(place, `\`${key}\` applies only with \`with: ${faults}\`${hint}`);
    if (value === undefined && isNeeded)
      throw new InputError(place, `\`with: ${fault}\` needs \`${key}\``);
  }
  const isError = step.call !== undefined && (fault === 'reset' || isDiskError(step));
  if (step.restartAfter !== undefined && fault !== 'crash' && !isError)
    throw new InputError(
      place,
      '`restartAfter` applies only with `with: crash`, or an error of a system call',
    );
  if (step.unsynced !== undefined && fault !== 'crash')
    throw new InputError(place, '`unsynced` applies only with `with: crash`');
  if (step.halfOpen === true && step.unsynced === undefined)
    throw new InputError(place, '`halfOpen` applies only with `unsynced`');
  if (step.lastsTicks !== undefined && !(fault in CALLS_OF_FAULT))
    throw new InputError(place, `\`lasts\` does not apply with \`with: ${fault}\``);
  if (step.idleTicks !== undefined) requireIdle(withDetail(place, 'idle'), step, scenario);
  requireCall(place, step);
}

function requireIdle(place: ErrorLocation, step: Interrupt, { apps }: Scenario): void {
  if (apps === undefined) throw new InputError(place, 'needs `apps`');
  if (
    step.call !== 'receive' ||
    !isBeforeCall(step) ||
    !['reset', 'crash'].includes(step.interrupt)
  )
    throw new InputError(place, 'applies only to a `reset` or a `crash` before `call: receive`');
}

function requireHosts(place: ErrorLocation, step: Interrupt, scenario: Scenario): void {
  const machines = appMachines(scenario).map(({ address }) => address);
  const hasPlugin = hasAsyncPlugin(scenario.cluster);
  if (step.nodes !== undefined && !hasPlugin)
    throw new InputError(withDetail(place, 'nodes'), 'needs an async plug-in');
  const missing = step.nodes?.find((node) => node > scenario.cluster.nodes);
  if (missing !== undefined)
    throw new InputError(withDetail(place, 'nodes'), `there is no node ${nodeName(missing)}`);
  const suitsPlugin = step.call !== undefined && !step.apps && step.interrupt !== 'terminate';
  if (machines.length === 0 && !(hasPlugin && suitsPlugin))
    throw new InputError(
      place,
      `\`interrupt\` needs \`apps\`${hasPlugin ? '; for a plug-in, give it a `call`, and name its `nodes`' : ''}`,
    );
  const other = step.apps?.find((address) => !machines.includes(address));
  if (other === undefined) return;
  const known = `apps run on ${nodeName(machines[0]!)} to ${nodeName(machines.at(-1)!)}`;
  throw new InputError(withDetail(place, 'apps'), `${nodeName(other)} runs no app: ${known}`);
}

function requireCall(place: ErrorLocation, step: Interrupt): void {
  const { interrupt: fault, call, line } = step;
  const changesCall = fault !== 'reset' && fault in CALLS_OF_FAULT;
  if (step.anchor !== undefined && line === undefined)
    throw new InputError(place, '`anchor` needs `line`, which names its file');
  if (step.via !== undefined && line === undefined)
    throw new InputError(place, '`via` needs `line`');
  for (const each of [step, ...(step.via ?? [])])
    if (each.line !== undefined && !/.:[1-9]\d*$/.test(each.line))
      throw new InputError(
        withDetail(place, each === step ? 'line' : 'via'),
        'must be a file and a line, such as server.js:20',
      );
  if (call === undefined) {
    const key = (['nodes', 'unsynced'] as const).find((each) => step[each] !== undefined);
    if (key !== undefined || changesCall)
      throw new InputError(
        place,
        `\`${key ?? `with: ${fault}`}\` needs \`call\`, such as \`call: any\``,
      );
    return;
  }
  if (step.command !== undefined)
    throw new InputError(place, '`command` is for Redis commands, so it excludes `call`');
  if (callsOf(step).length === 0)
    throw new InputError(
      withDetail(place, 'call'),
      `\`with: ${fault}\` applies only to ${CALLS_OF_FAULT[fault]!.join(', ')}`,
    );
  if (changesCall && !isBeforeCall(step))
    throw new InputError(withDetail(place, 'before'), `\`with: ${fault}\` cannot follow its call`);
}
