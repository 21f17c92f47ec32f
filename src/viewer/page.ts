/**
 * Entry point of the HTML page that the `view` command writes. It shows one run, or two side by
 * side.
 */

import './require-browser';
import { mountComparison } from './comparison';
import { byId } from './ui/dom';
import { mountRun } from './mount-run';
import type { ViewerRun } from './worker/protocol';

const runs = JSON.parse(byId('run').textContent) as ViewerRun[];
document.title = runs
  .map(({ scenario, seed, recorded }) =>
    recorded === undefined ? `${scenario.name}, seed ${seed}` : scenario.name,
  )
  .join(' | ');
if (runs.length === 1) mountRun(byId('runs'), runs[0]!);
else mountComparison(byId('runs'), runs);

// Without an export, esbuild treats this entry point as CommonJS and wraps every module it imports.
export {};
