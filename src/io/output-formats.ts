/** The formats of ringsim's output files, and how the overwrite rule recognizes each. */

import { readFileSync } from 'node:fs';
import { detectEdits, type SavedRun } from '../history/saved-run';
import { dataFormat, type OutputFormat, sealedFormat } from './overwrite-rule';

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
export const DUMP_FORMAT = dataFormat(
  'a dump',
  /^\{"format":"ringsim-dump"/,
  /\n\{"end":true,.*\n$/,
);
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
