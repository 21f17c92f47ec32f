/** Maps V8's block coverage of a bundle to its source files. */

import type { Profiler } from 'node:inspector';
import { eachMapping, TraceMap } from '@jridgewell/trace-mapping';

export const RARE_BELOW = 10;
/** The functions that run once, when a module is loaded. esbuild names some after their file. */
const INITIALIZER = /\.ts$|^<static_initializer>$/;

export interface Branch {
  readonly line: number;
  readonly count: number;
  /** The first line of the branch, as bundled. */
  readonly code: string;
}

/**
 * V8 reports a block only if its count differs from that of the enclosing block, so reaching a
 * function can add branches to the list. The numbers of lines are comparable between searches.
 */
export class FileCoverage {
  readonly rareBranches: Branch[] = [];
  /** For each line of code in a function, the lowest count of any part of it. */
  readonly lines = new Map<number, number>();
}

/** Returns the coverage of each source file, by its path in the source map. */
export function coverageByFile(
  bundle: string,
  sourceMap: string,
  functions: readonly Profiler.FunctionCoverage[],
): Map<string, FileCoverage> {
  // The function at offset 0 is the whole bundle.
  const blocks = functions
    .filter(
      ({ functionName, ranges }) => ranges[0]!.startOffset > 0 && !INITIALIZER.test(functionName),
    )
    .flatMap(({ ranges }) => ranges)
    .sort((a, b) => a.startOffset - b.startOffset || b.endOffset - a.endOffset);
  const innermost = new Int32Array(bundle.length).fill(-1);
  blocks.forEach(({ startOffset, endOffset }, i) => innermost.fill(i, startOffset, endOffset));
  const lineStarts = [0, ...[...bundle.matchAll(/\n/g)].map(({ index }) => index + 1)];
  const files = new Map<string, FileCoverage>();
  const listed = new Set<Profiler.CoverageRange>();
  let previous = '';
  eachMapping(new TraceMap(sourceMap), (mapping) => {
    let offset = lineStarts[mapping.generatedLine - 1]! + mapping.generatedColumn;
    // esbuild maps a statement from the spaces before it, which V8 counts to the enclosing block. The
    // mapping of a method's indentation only repeats the previous one, so it is ignored below.
    const origin = `${mapping.source ?? ''}:${mapping.originalLine ?? 0}:${mapping.originalColumn ?? 0}`;
    if (origin !== previous) while (bundle[offset] === ' ') offset++;
    previous = origin;
    const block = blocks[innermost[offset]!];
    // The space after a `return` is a block too, but it has no code.
    if (mapping.source === null || block === undefined || /[\s{}]/.test(bundle[offset]!)) return;
    const { source, originalLine: line, generatedLine } = mapping;
    const { count, endOffset } = block;
    const file = files.get(source) ?? new FileCoverage();
    files.set(source, file);
    file.lines.set(line, Math.min(count, file.lines.get(line) ?? count));
    if (count >= RARE_BELOW || listed.has(block)) return;
    listed.add(block);
    const code = bundle.slice(offset, Math.min(endOffset, lineStarts[generatedLine]!)).trim();
    file.rareBranches.push({ line, count, code });
  });
  return files;
}
