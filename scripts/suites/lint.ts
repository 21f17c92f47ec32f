/** `make lint-suites`. The argument is the number of parts of `make test-slow`. */

import { budgetProblems } from './budgets';
import { GATE_TIMES, readTimes, SLOW_TIMES, suitesIn } from './times';

const recorded = { gate: readTimes(GATE_TIMES), slow: readTimes(SLOW_TIMES) };
for (const problem of budgetProblems(suitesIn('.'), recorded, Number(process.argv[2]))) {
  console.error(problem);
  process.exitCode = 1;
}
