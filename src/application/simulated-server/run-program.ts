/** `Host.runProgram` for a simulated node, whose durations must not depend on the real clock. */

import { loadLuaEngine, luaEngine } from '../../lua/engine';
import type { LuaEngine } from '../../host/lua';
import type { ProcedureInput, TimedProcedureOutput } from '../../host/procedure';
import { evaluateProcedure } from '../../node/redis/sandbox/procedure';
import { UnsupportedError } from '../../simulation/execution-context';
import { exposingRefusals } from './refusals';

/** About the time that a real node needs to reach a script's step limit. */
const STOPPED_MICROS = 100_000;

/** An error reply instead would make the run depend on the machine, so the run ends. */
function requireEngine(): LuaEngine {
  const failure = loadLuaEngine();
  if (failure === undefined) return exposingRefusals(luaEngine);
  throw new UnsupportedError('cannot load the Lua engine', failure.message);
}

export function runProgram(input: ProcedureInput, scripting = true): TimedProcedureOutput {
  const output = evaluateProcedure(input, scripting ? requireEngine : undefined);
  return { ...output, micros: output.status === 'stopped' ? STOPPED_MICROS : 0 };
}
