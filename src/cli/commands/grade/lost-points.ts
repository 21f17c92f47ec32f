/** Formats the reasons why a test lost points. */

import type { LogLines } from '../../../course/grade/line-sample';
import type { RubricRow } from '../../../course/grade/rubric-row';

/** The legend printed when a grade lists missing log lines, which use letters as placeholders. */
export const PLACEHOLDER_LEGEND =
  'Placeholders in missing log lines: A = node, t = tick, n = transID, k = key, v = value.';

/** Formats the reasons for a test's lost points as indented lines, to print below its name. */
export function formatLostPoints(
  {
    purpose,
    expected,
    found,
    missing,
    instead,
  }: Pick<RubricRow, 'purpose' | 'expected' | 'found' | 'missing' | 'instead'>,
  hasSamples = true,
): string[] {
  return [
    `  verifies that ${purpose}`,
    `  expected ${expected}`,
    `  found    ${found}`,
    ...(hasSamples
      ? [...formatSample('missing', missing), ...formatSample('instead', instead)]
      : []),
  ];
}

function formatSample(name: string, { count, first }: LogLines): string[] {
  const lines = first.map(({ text, line }, i) => {
    const place = line === undefined ? '' : `line ${line}: `;
    return `  ${(i === 0 ? name : '').padEnd(8)} ${place}${text.trimStart()}`;
  });
  const rest = count - first.length;
  return rest === 0 ? lines : [...lines, `  ${''.padEnd(8)} and ${rest} more`];
}
