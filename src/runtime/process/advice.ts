/** Names the package behind a refusal. */

import { replaceAdvice } from '../process-types';
import { PACKAGE_MARKER, PROGRAM_URL } from '../realm';
import { program } from './current-realm';

/**
 * The package whose function or loop started last, unless the user's code has run since, and the
 * number of calls of library functions in a plug-in's turn.
 */
export const latest = { package: '', calls: 0 };

const NODE_API = require('./node-api.json') as object;

/** A package or a module that cannot work without a whole feature, whichever call fails first. */
const NEEDS: readonly (readonly [RegExp, string])[] = [
  [/^(@grpc\/grpc-js|grpc)$/, 'gRPC needs HTTP/2, which the simulation does not have.'],
  [/^(child_process|cluster)$/, 'The simulation has no child processes.'],
  [/^worker_threads$/, 'The simulation has no threads.'],
];

/** Its stack keeps the engine's frames. */
export class NativeTrace extends Error {}

/**
 * Captures the stack. The result, which is much slower, adds the cause and any fix to a problem.
 * @param isMissingApi whether a replacement of the calling package or the module would avoid it
 */
export function captureAdvice(isMissingApi = false): (problem: string) => string {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 100;
  const trace = new NativeTrace();
  const last = latest.package;
  Error.stackTraceLimit = limit;
  return (problem) => {
    const packages = packagesIn(String(trace.stack));
    const cause =
      packages.length > 0
        ? `The call came from the package ${packages.join(', called by ')}.`
        : last && `The last package to run was ${last}.`;
    const [owner = ''] = /^[\w/]+(?=\.)/.exec(problem) ?? [];
    // These are also globals, which a replacement does not affect.
    const isModule = owner in NODE_API && !(owner in globalThis);
    const suspects = isMissingApi ? [...packages, ...(isModule ? [owner] : [])] : [];
    const feature = NEEDS.find(([name]) => suspects.some((each) => name.test(each)))?.[1];
    // A package that loads another's file, as the loaders of add-ons do, is not the one to replace.
    const culprit =
      suspects.find((name) => problem.includes(`/node_modules/${name}/`)) ?? suspects[0];
    const fix = culprit && replaceAdvice(culprit, program.plugin !== undefined);
    const added = [cause, feature, fix].filter(Boolean);
    return added.length > 0 ? [`${problem.replace(/\.$/, '')}.`, ...added].join(' ') : problem;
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
