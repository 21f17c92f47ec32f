/**
 * The probes in packages are comments, which cost a search nothing, until the replay for a report
 * activates them. Both forms have the same length, so that stack traces are equal.
 */

/** What a probe stands for. It passes the index of its entry. */
export const BLOCKS = {
  entry: { kind: 'function', isTaken: true },
  then: { kind: 'if', isTaken: true },
  else: { kind: 'if', isTaken: false },
  catch: { kind: 'catch', isTaken: true },
  case: { kind: 'case', isTaken: true },
} as const;

export function deactivateProbes(code: string): string {
  return code.replace(/\$sim\.ran\(([\de,]+)\)/g, '/*$$ran: $1*/');
}

export function activateProbes(code: string): string {
  return code.replace(/\/\*\$ran: ([\de,]+)\*\//g, '$$sim.ran($1)');
}
