/** The example protocol from the custom protocol guide, and patched variants of it. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './cli-program';

const text = readFileSync(join(ROOT, 'docs', 'guides', 'custom-membership.md'), 'utf8');
const fences = [...text.matchAll(/^```(\w+)\n(.*?)^```$/gms)];

/** The guide's fenced code blocks. */
export const BLOCKS = fences.map(([, info, content]) => ({ info: info!, content: content! }));

export const BEATS = readFileSync(join(ROOT, 'examples/beats.js'), 'utf8');

/** Returns the protocol with `part` replaced. Throws if the protocol does not contain `part`. */
export function patchedProtocol(part: string, instead: string, module = BEATS): string {
  if (!module.includes(part)) throw new Error(`the example protocol does not contain ${part}`);
  return module.replace(part, () => instead);
}

/** Returns the protocol with a statement added to its `period` handler. */
export function withPeriodStatement(statement: string): string {
  return patchedProtocol('  period() {\n', `  period() {\n    ${statement}\n`);
}

/**
 * A module that throws if it sees the same boot twice, which means that state leaked between runs.
 */
export const BOOT_TRACKER = `const seen = new Set();
exports.note = ({ self, boot }) => {
  if (seen.has(self + '/' + boot)) throw new Error('left from another run');
  seen.add(self + '/' + boot);
};
`;

/** The example protocol, patched to report each boot to that module. */
export const TRACKING_BOOTS = `const { note } = require('./lives.js');
${patchedProtocol('    this.period();\n', '    note(host);\n    this.period();\n')}`;
