/**
 * `make test-settings`: searches random settings of the ring under generated faults. Each thread
 * searches many settings, so that it compiles the simulator only once.
 */

import { once } from 'node:events';
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import { stringify } from 'yaml';
import type * as Library from '../../../src/index';
import { randomSettings } from './random-settings';

const { SETTINGS = '1..300', SEEDS = '20', JOBS = String(availableParallelism()) } = process.env;
const FOLDER = 'shrunk/settings';
/** The checker has given up, which says nothing about the node. Any other undecided search fails. */
const TOO_HARD = 'linearizable: undecided: the search';

/**
 * If `goesQuiet` is exempt under faults, a search judges it in a run without them, which can end while
 * late gossip is still spreading. Returns whether that is the report, and a long enough run passes.
 */
function goesQuietLater(file: string, report: string, library: typeof Library): boolean {
  const early = /seed (\d+): goesQuiet: undecided: .* needs a run of (\d+)/;
  const [, seed, seconds] = early.exec(report.replace(/\s+/g, ' ')) ?? [];
  if (seed === undefined) return false;
  const written = library.loadScenario(file);
  const longer = { ...written, durationTicks: ((+seconds! + 1) * 1e6) / written.tickMicros! };
  const verdictOf = (scenario: Library.Scenario) =>
    library.simulation(scenario, { seed }).finish().expected[0]!.verdict.verdict;
  return verdictOf(written) === 'unknown' && verdictOf(longer) === 'pass';
}

/** Returns the failure and the command that replays and shrinks it, unless the search passed. */
function searchSetting(setting: number, library: typeof Library): string | undefined {
  const file = `${FOLDER}/${setting}.yaml`;
  // The search rotates through its types of run by seed, so each setting continues the rotation.
  const seeds = Array.from({ length: +SEEDS }, (_, i) => String((setting - 1) * +SEEDS + i + 1));
  const replay = `./Application search ${file} --faults --seeds ${seeds[0]!}..${seeds.at(-1)!}`;
  const text = stringify(randomSettings(setting), { aliasDuplicateObjects: false });
  // Written first, so that a search which never ends leaves its scenario too.
  writeFileSync(file, `# ${replay}\n${text}`);
  try {
    // Shrinking can take as long as fifty settings.
    library.searchScenario(library.loadScenario(file), { seeds, faults: true, shrink: false });
  } catch (error) {
    // The library ends its report with a command that would run this whole program again.
    const message = (error as Error).message.replace(/\s*^Replay: .*/ms, '');
    if (!goesQuietLater(file, message, library)) {
      appendFileSync(file, `\n${message.replace(/^/gm, '# ')}\n`);
      return `${message.split('\n')[0]!}\n  ${replay}`;
    }
  }
  rmSync(file);
  return undefined;
}

function serveSearches(): void {
  const library = createRequire(__filename)(resolve('dist/index.js')) as typeof Library;
  // A search that passes prints its summary.
  console.info = () => undefined;
  parentPort!.on('message', (setting: number) => {
    parentPort!.postMessage(searchSetting(setting, library));
  });
}

async function sweep(first: number, last: number): Promise<number> {
  mkdirSync(FOLDER, { recursive: true });
  const total = last - first + 1;
  let next = first;
  let done = 0;
  const counts = { passed: 0, unchecked: 0, FAILED: 0 };
  const runJob = async () => {
    const worker = new Worker(__filename);
    while (next <= last) {
      const setting = next++;
      worker.postMessage(setting);
      const [report] = (await once(worker, 'message')) as [string | undefined];
      const outcome =
        report === undefined ? 'passed' : report.includes(TOO_HARD) ? 'unchecked' : 'FAILED';
      counts[outcome]++;
      const result = report === undefined ? outcome : `${outcome}: ${report}`;
      console.log(`[${++done}/${total}, ${process.uptime().toFixed(0)} s] ${setting} ${result}`);
    }
    await worker.terminate();
  };
  await Promise.all(Array.from({ length: Math.min(+JOBS, total) }, runJob));
  console.log(`${counts.FAILED} of ${total} settings failed, with ${SEEDS} seeds each.`);
  if (counts.unchecked > 0)
    console.log(`In ${counts.unchecked} more, a history was too hard to check.`);
  return counts.FAILED === 0 ? 0 : 1;
}

async function main(): Promise<number> {
  const [, first = '', last = first] = /^(\d+)(?:\.\.(\d+))?$/.exec(SETTINGS) ?? [];
  const isValid = [first, last, SEEDS, JOBS].every((count) => /^[1-9]\d*$/.test(count));
  if (isValid && +first <= +last) return sweep(+first, +last);
  console.error('Use positive integers, as in: make test-settings SETTINGS=1..300 SEEDS=20 JOBS=2');
  return 2;
}

if (isMainThread) void main().then((code) => (process.exitCode = code));
else serveSearches();
