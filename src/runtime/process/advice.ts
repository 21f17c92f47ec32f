/** Names the package behind a refusal. Stack traces differ between engines, so programs see none. */

import { PLUGIN_REPLACE_ADVICE, REPLACE_ADVICE } from '../process-types';
import { PACKAGE_MARKER, PROGRAM_URL } from '../realm';
import { program } from './current-realm';

/**
 * The package whose function or loop started last, unless the user's code has run since, and the
 * number of calls of library functions in a plug-in's turn.
 */
export const latest = { package: '', calls: 0 };

/** Captures the stack. The result, which is much slower, adds the cause and the fix to a problem. */
export function captureAdvice(isRunaway = false): (problem: string) => string {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 100;
  const [trace, last] = [new Error(), latest.package];
  Error.stackTraceLimit = limit;
  return (problem) => {
    const packages = packagesIn(String(trace.stack)).join(', called by ');
    const cause = packages
      ? ` The call came from the package ${packages}.`
      : last && ` The last package to run was ${last}.`;
    if (isRunaway && cause === '') return problem;
    return `${problem.replace(/\.$/, '')}.${cause} ${program.plugin ? PLUGIN_REPLACE_ADVICE : REPLACE_ADVICE}`;
  };
}

function packagesIn(stack: string): string[] {
  const frames = stack.split(`${PROGRAM_URL}:`).slice(1);
  const lines = program.code.split('\n');
  // `new Function` adds two lines, and a marker ends the line before the code that it describes.
  const names = frames.flatMap((frame) => {
    const marked = lines
      .slice(0, parseInt(frame) - 3)
      .findLast((line) => line.includes(PACKAGE_MARKER));
    return marked?.split(PACKAGE_MARKER)[1] ?? [];
  });
  // The user's files have an empty name. A package that calls them back is not the cause.
  return [...new Set(names.slice(0, [...names, ''].indexOf('')))];
}
