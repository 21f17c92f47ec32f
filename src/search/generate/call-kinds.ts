/** The faults that fall at the system calls of a plug-in, also between two calls of one handler. */

import type { FaultKindName } from '../../common/fault-kinds';
import type { FaultStep, Interrupt } from '../../scenario/model/fault-plan';
import { CALLS_OF_FAULT } from '../../scenario/model/interrupts';
import type { Stream } from '../../simulation/random';
import type { FaultKind, FaultKinds, FaultTargets, Span } from './fault-kind';
import { logUniform, oneOf } from './random-choice';

/** The most calls that a fault lets pass, if it can fall at any call or at only a few kinds. */
const SKIPPED_MAX = { anyCall: 31, someCalls: 3 };

type Fault = Pick<Interrupt, 'interrupt' | 'unsynced'>;

/**
 * The step waits for as long as a crashed node can still be back in time. Counting each line once
 * keeps frequent polls from hiding a rare call.
 */
function atCall(
  draw: Stream,
  { id, at, ticks }: Span,
  lastTick: number,
  node: number,
  fault: Fault,
): FaultStep {
  const { interrupt } = fault;
  const restartAfter = logUniform(draw, 1, ticks - 1);
  const withinTicks = lastTick - at - restartAfter;
  const most = interrupt in CALLS_OF_FAULT ? SKIPPED_MAX.someCalls : SKIPPED_MAX.anyCall;
  const mayFollow = interrupt === 'crash' || interrupt === 'reset';
  return {
    ...{ id, at, ...fault, call: 'any', nodes: [node], withinTicks, distinct: true },
    skip: logUniform(draw, 1, most + 1) - 1,
    before: mayFollow ? oneOf(draw, ['call', 'return'] as const) : 'call',
    // A process may also exit because of an error.
    ...(interrupt !== 'split-read' && { restartAfter }),
  };
}

function kindOf(
  name: FaultKindName,
  appliesTo: (targets: FaultTargets) => boolean,
  faults: readonly Fault[],
): FaultKind {
  return {
    needs: [name],
    appliesTo,
    steps(draw, span, { nodes, lastTick }) {
      const [node, fault] = [oneOf(draw, nodes), oneOf(draw, faults)];
      const step = atCall(draw, span, lastTick, node, fault);
      if (fault.interrupt !== 'crash' || draw.below(4) > 0) return [step];
      // Recovery code runs only after another crash.
      const first = { id: `${span.id} after a restart`, at: span.at, restartAfter: 1 };
      return [{ ...first, crash: { nodes: [node] } }, step];
    },
  };
}

const makesCalls = ({ makesSystemCalls }: FaultTargets) => makesSystemCalls;
const usesTcp = (targets: FaultTargets) => targets.usesTcp;
const writesFiles = (targets: FaultTargets) => targets.writesFiles;

export const CALL_KINDS: FaultKinds = {
  'crash at a system call': kindOf('restart', makesCalls, [{ interrupt: 'crash' }]),
  'power failure at a system call': kindOf('power-failure', writesFiles, [
    { interrupt: 'crash', unsynced: 'lost' },
    { interrupt: 'crash', unsynced: 'torn' },
  ]),
  'failed file call': kindOf('disk-error', writesFiles, [{ interrupt: 'disk-error' }]),
  'short write': kindOf('full-disk', writesFiles, [
    { interrupt: 'short-write' },
    { interrupt: 'full-disk' },
  ]),
  'connection reset': kindOf('reset', usesTcp, [{ interrupt: 'reset' }]),
  'split read': kindOf('split-read', usesTcp, [{ interrupt: 'split-read' }]),
};

/** Lets a program that exits because of a full or failing disk start again. */
export function withRestart(
  step: FaultStep,
  draw: Stream,
  { shortTicks }: FaultTargets,
): FaultStep {
  const mayExit = 'disk' in step && (step.full === true || step.fails?.length === 0);
  return mayExit ? { restartAfter: draw.integer(1, shortTicks), ...step } : step;
}
