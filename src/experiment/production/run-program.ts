/** `Host.runProgram` for a simulated node, whose durations must not depend on the real clock. */

import { luaEngine } from '../../lua/engine';
import type { ProgramInput, TimedProgramOutput } from '../../node/data/program';
import { evaluateProgram } from '../../node/redis/commands/program';

/** About the time that a real node needs to reach a script's step limit. */
const STOPPED_MICROS = 100_000;

export function runProgram(input: ProgramInput, scripting = true): TimedProgramOutput {
  const output = evaluateProgram(input, scripting ? () => luaEngine : undefined);
  return { ...output, micros: output.status === 'stopped' ? STOPPED_MICROS : 0 };
}
