/** `make suite-coverage`: reports on the recordings in `.build/coverage`. */

import { existsSync } from 'node:fs';
import { GATE_TIMES, readTimes, suitesIn } from '../suites/times';
import { functionsIn } from './functions';
import { type RecordedSuite, removalOrder } from './redundancy';

/** CI must execute this share of the functions that all recorded suites do. */
const SHARE_MIN = 0.98;

const times = readTimes(GATE_TIMES);
const recordingOf = (path: string) => `.build/coverage/${path}.jsonl`;
const recorded = suitesIn('.')
  .filter((path) => existsSync(recordingOf(path)))
  .map((path) => ({
    path,
    seconds: times.get(path) ?? 0,
    functions: functionsIn(recordingOf(path)),
  }));
const gate = recorded.filter(({ path }) => times.has(path));

const countOf = (suites: readonly RecordedSuite[]) =>
  new Set(suites.flatMap(({ functions }) => [...functions])).size;
const all = countOf(recorded);
const inGate = countOf(gate);
const percent = (count: number) => `${((100 * count) / all).toFixed(2)}%`;

console.log('Suites that could leave CI, in this order, with the share of functions that remains:');
for (const { suite, lost } of removalOrder(gate)) {
  if (inGate - lost < SHARE_MIN * all) break;
  console.log(
    `${suite.seconds.toFixed(1).padStart(6)} s  ${percent(inGate - lost)}  ${suite.path}`,
  );
}
console.log(`\n${recorded.length} suites execute ${all} functions of src.`);
console.log(`The ${gate.length} suites of CI execute ${inGate} of them (${percent(inGate)}).`);
if (inGate < SHARE_MIN * all) process.exitCode = 1;
