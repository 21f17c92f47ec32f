import { sweep } from '../../support/trials';
import { EXAMPLES, exampleRun } from '../worker/viewed-run';
import { problemsOf } from './caption-problems';

const PINNED = [
  'production.yaml',
  'anomalies/S03-failed-write-surfaces.cure.yaml',
  'anomalies/S10-sloppy-quorum.cure.yaml',
];
/** A workload repeats itself, so a few events of each sort stand for the rest. */
const ALIKE_MAX = 6;

const others = Object.keys(EXAMPLES).filter((file) => !PINNED.includes(file));

test.each(sweep(PINNED, others))('the captions of %s are true and give reasons', (file) => {
  const { scenario, seed } = exampleRun(file);
  expect(problemsOf(scenario, seed, ALIKE_MAX)).toEqual([]);
});
