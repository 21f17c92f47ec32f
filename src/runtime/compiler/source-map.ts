/**
 * Maps a program's code to its files. The code comes from three steps: bundling and lowering, for
 * which esbuild writes source maps, and between them the edits of `instrument`, which leave anchors.
 */

import type { SourceMapSegment, TraceMap } from '@jridgewell/trace-mapping';
import { binarySearch } from '../../common/binary-search';
import type { FunctionRanges } from './function-ranges';

/** Unicode reserves these two for internal use, so no source text has them. */
const ANCHOR = /\uFDD0(\d+) (\d+)\uFDD1/g;
/** The lines before the lowered code: two that `new Function` adds, and the program's first. */
const HEADER_LINES = 3;

export function loadTraceMapping(): typeof import('@jridgewell/trace-mapping') {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- only programs need it
  return require('@jridgewell/trace-mapping') as ReturnType<typeof loadTraceMapping>;
}

/** Says that the text which follows is this range of the bundle, and then what was inserted after it. */
export function anchor(start: number, end: number): string {
  return `\uFDD0${start} ${end}\uFDD1`;
}

/** Returns a script without its anchors, and a function that maps its offsets to the bundle's. */
export function removeAnchors(anchored: string) {
  const offsets: number[] = [];
  const ranges: [number, number][] = [];
  let removed = 0;
  const script = anchored.replace(ANCHOR, (text, start: string, end: string, offset: number) => {
    offsets.push(offset - removed);
    ranges.push([Number(start), Number(end)]);
    removed += text.length;
    return '';
  });
  const inBundle = (offset: number): number | undefined => {
    const index = lastAtMost(offsets, offset);
    const range = ranges[index];
    return range && Math.min(range[0] + offset - offsets[index]!, range[1]);
  };
  return { script, inBundle };
}

export interface Steps extends ReturnType<typeof removeAnchors> {
  readonly bundle: string;
  readonly bundling: TraceMap;
  readonly lowering: TraceMap;
}

/**
 * Returns the encoded mappings for stack traces, which have a segment only where the line or the
 * function changes. Their names are those of the functions.
 */
export function stackMappings(
  steps: Steps,
  ranges: FunctionRanges['starts'],
): { mappings: string; names: string[] } {
  const functions = ranges.toSorted((a, b) => a[0] - b[0]);
  const starts = functions.map(([offset]) => offset);
  const names = ['', ...functions.map(([, name]) => name)];
  const mappings = compose(steps, (column, [, source, line], offset, last) => {
    const name = lastAtMost(starts, offset) + 1;
    const isSame = last?.[1] === source && last?.[2] === line && last?.[4] === name;
    return isSame ? undefined : [column, source!, line!, 0, name];
  });
  return { mappings, names };
}

/** Returns the encoded mappings for a debugger, with the bundler's names of renamed variables. */
export function debuggerMappings(steps: Steps): string {
  return compose(steps, (column, found) => found.with(0, column) as SourceMapSegment);
}

/** @param segmentOf gets a column of the code, and its segment and offset in the bundle */
function compose(
  { script, inBundle, bundle, bundling, lowering }: Steps,
  segmentOf: (
    column: number,
    found: Readonly<SourceMapSegment>,
    offset: number,
    last: SourceMapSegment | undefined,
  ) => SourceMapSegment | undefined,
): string {
  const { decodedMappings, encodedMappings, presortedDecodedMap, traceSegment } =
    loadTraceMapping();
  const scriptLines = lineStarts(script);
  const bundleLines = lineStarts(bundle);
  const lines = decodedMappings(lowering).map((segments) => {
    const composed: SourceMapSegment[] = [];
    for (const [column, , scriptLine = 0, scriptColumn = 0] of segments) {
      const offset = inBundle(scriptLines[scriptLine]! + scriptColumn) ?? 0;
      const line = lastAtMost(bundleLines, offset);
      const found = traceSegment(bundling, line, offset - bundleLines[line]!);
      const last = composed.at(-1);
      // The bundler's helper functions have no source.
      const unmapped: SourceMapSegment | undefined = last?.length === 1 ? undefined : [column];
      const segment = found?.[1] === undefined ? unmapped : segmentOf(column, found, offset, last);
      if (segment !== undefined) composed.push(segment);
    }
    return composed;
  });
  const mappings = [...Array.from({ length: HEADER_LINES }, () => []), ...lines];
  return encodedMappings(presortedDecodedMap({ version: 3, sources: [], names: [], mappings }));
}

function lineStarts(text: string): number[] {
  const ends = text.matchAll(/\r\n|[\n\r\u2028\u2029]/g);
  return [0, ...Array.from(ends, (end) => end.index + end[0].length)];
}

/** Returns the index of the last number that is at most `value`, or -1. */
function lastAtMost(sorted: readonly number[], value: number): number {
  return binarySearch(0, sorted.length, (index) => sorted[index]! > value) - 1;
}
