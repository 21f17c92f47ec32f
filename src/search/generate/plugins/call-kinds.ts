/** The faults that fall at the system calls of a plug-in, also between two calls of one handler. */

import type { FaultKindName } from '../../../common/fault-kinds';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import { CALLS_OF_FAULT, callsOf } from '../../../scenario/model/interrupts';
import type { Stream } from '../../../simulation/random';
import type { FaultKind, FaultKinds, FaultTargets, Span } from '../fault-kind';
import { CALL_FAULTS, type Fault } from '../call-faults';
import { logUniform, oneOf } from '../random-choice';
import { omitUndefined } from '../../../common/omit-undefined';

/** The most calls that a fault lets pass, if it can fall at any call or at only a few. */
const SKIPPED_MAX = { anyCall: 15, someCalls: 2 };

/**
 * Usually picks a line from a run without faults, so that frequent polls cannot hide a rare call.
 * Otherwise, it counts lines during the run, which reaches the code that only faults lead to.
 */
function aimOf(draw: Stream, { interrupt }: Fault, targets: FaultTargets, isAtBoot: boolean) {
  const possible = callsOf({ interrupt, call: 'any' });
  const isAimed = !isAtBoot && draw.below(4) > 0;
  const lines = isAimed
    ? targets.callLines().filter(({ example }) => possible.includes(example.name))
    : [];
  const chosen = lines.length > 0 ? oneOf(draw, lines) : undefined;
  const callers = targets.nodes.filter((node) => chosen?.counts.has(node));
  if (chosen === undefined || callers.length === 0) {
    const skip = draw.integer(
      0,
      SKIPPED_MAX[interrupt in CALLS_OF_FAULT ? 'someCalls' : 'anyCall'],
    );
    return { call: 'any' as const, nodes: [oneOf(draw, targets.nodes)], distinct: true, skip };
  }
  const call = chosen.example.name;
  const { line, via } = chosen;
  const skip = draw.integer(0, SKIPPED_MAX.someCalls);
  return { call, ...omitUndefined({ line, via }), nodes: [oneOf(draw, callers)], skip };
}

/** The step waits for as long as a crashed node can still be back in time. */
function stepsOf(
  draw: Stream,
  { id, at, ticks }: Span,
  targets: FaultTargets,
  fault: Fault,
): FaultStep[] {
  const { interrupt } = fault;
  // Recovery code runs only after another crash.
  const isAtBoot = interrupt === 'crash' && draw.below(4) === 0;
  const aim = aimOf(draw, fault, targets, isAtBoot);
  const restartAfter = logUniform(draw, 1, ticks - 1);
  const mayFollow = interrupt === 'crash' || interrupt === 'reset';
  const step: FaultStep = {
    id,
    at,
    ...fault,
    ...aim,
    withinTicks: targets.lastTick - at - restartAfter,
    before: mayFollow ? oneOf(draw, ['call', 'return'] as const) : 'call',
    // A process may also exit because of an error.
    ...(interrupt !== 'split-read' && { restartAfter }),
  };
  const restart = {
    id: `${id} follows a restart`,
    at,
    crash: { nodes: aim.nodes },
    restartAfter: 1,
  };
  return isAtBoot ? [restart, step] : [step];
}

function kindOf(name: FaultKindName, appliesTo: (targets: FaultTargets) => boolean): FaultKind {
  const faults = CALL_FAULTS.flatMap((row) => (row.name === name ? row.fault : []));
  return {
    needs: [name],
    appliesTo,
    steps: (draw, span, targets) => stepsOf(draw, span, targets, oneOf(draw, faults)),
  };
}

const makesCalls = ({ makesSystemCalls }: FaultTargets) => makesSystemCalls;
const usesTcp = (targets: FaultTargets) => targets.usesTcp;
const writesFiles = (targets: FaultTargets) => targets.writesFiles;

export const CALL_KINDS: FaultKinds = {
  'crash at a system call': kindOf('restart', makesCalls),
  'power failure at a system call': kindOf('power-failure', writesFiles),
  'failed file call': kindOf('disk-error', writesFiles),
  'short write': kindOf('full-disk', writesFiles),
  'connection reset': kindOf('reset', usesTcp),
  'split read': kindOf('split-read', usesTcp),
};

/** Lets a plug-in that exits because of a full or failing disk start again. */
export function withRestart(
  step: FaultStep,
  draw: Stream,
  { shortTicks }: FaultTargets,
): FaultStep {
  const mayExit = 'disk' in step && (step.full === true || step.fails?.length === 0);
  return mayExit ? { restartAfter: draw.integer(1, shortTicks), ...step } : step;
}
