/** The formats of ringsim's output files, and how the overwrite rule recognizes each. */

import { createHash } from 'node:crypto';
import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { detectEdits, type SavedRun } from '../history/saved-run';
import { dataFormat, type OutputFormat, readEnds, sealedFormat } from './overwrite-rule';

export const PAGE_FORMAT = sealedFormat('a page', '<!-- ', ' -->');
export const SVG_FORMAT = sealedFormat('a picture', '<!-- ', ' -->');
export const REPRODUCER_FORMAT = sealedFormat('a reproducer', '# ');
export const TEST_FORMAT = sealedFormat('a test', '// ');
export const EXPLANATION_FORMAT = sealedFormat('an explanation', '\n');

export const EVENTS_FORMAT = dataFormat(
  'an event log',
  /^\{"format":"ringsim events"/,
  /\n\{"kept":\d+,"leftOut":\d+\}\n$/,
);
export const SEARCH_FORMAT = dataFormat(
  'a saved search',
  /^\{\s*"format":\s*"ringsim search"/,
  /\}\s*$/,
);
export const DUMP_FORMAT: OutputFormat = {
  name: 'a dump',
  isOwn: (path) => {
    const { head, tail } = readEnds(path);
    const trailer = /(?<=\n)\{"end":true,.*\n$/.exec(tail)?.[0];
    if (!head.startsWith('{"format":"ringsim-dump"') || trailer === undefined) return false;
    // The checksum is optional.
    const sum = /"sha256":"(\w+)"/.exec(trailer)?.[1];
    return sum === undefined || sum === sha256Of(path, statSync(path).size - trailer.length);
  },
};
export const OPERATIONS_FORMAT = dataFormat(
  'a table of operations',
  /^id,client,operation,key,.*,latency \(\w+\)\r\n/,
  /\r\n$/,
);
export const RUNS_FORMAT = dataFormat('a table of runs', /^.*,seed,result,unmet[,\r]/, /\r\n$/);
/** The coverage of Jest and of c8 lists functions before branches. */
export const COVERAGE_FORMAT = dataFormat('a coverage file', /^TN:\nSF:.*\nBR/, /end_of_record\n$/);

export const DBG_LOG_FORMAT = dataFormat('a log', /^131\n(\n |$)/, /^131\n$|[^\n]$/);
export const STATS_LOG_FORMAT = dataFormat('a log', /^\n \S+ \[\d+\] #STATSLOG#/, /[^\n]$/);
export const COUNTS_LOG_FORMAT = dataFormat('a log', /^node {3}1 {2}\(/, /recv_total +\d+\n\n$/);

/** Users edit a saved run to replay a variant of it, which its digests reveal. */
export const SAVED_RUN_FORMAT: OutputFormat = {
  name: 'a saved run',
  isOwn: (path) => {
    try {
      const { world, plan } = detectEdits(JSON.parse(readFileSync(path, 'utf8')) as SavedRun);
      return !world && !plan;
    } catch {
      return false;
    }
  },
};

/** Hashes the start of a file, which can exceed the memory. */
function sha256Of(path: string, length: number): string {
  const hash = createHash('sha256');
  const chunk = Buffer.alloc(1 << 20);
  const descriptor = openSync(path, 'r');
  try {
    for (let at = 0; at < length; at += chunk.length) {
      const read = readSync(descriptor, chunk, 0, Math.min(chunk.length, length - at), at);
      hash.update(chunk.subarray(0, read));
    }
  } finally {
    closeSync(descriptor);
  }
  return hash.digest('hex');
}
