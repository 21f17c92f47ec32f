import { Tally } from '../../../src/analysis/checks/violations';
import { pass, reportProblem } from '../../../src/history/verdict';

function tallyOf(examined: number): Tally {
  const tally = new Tally();
  tally.examined = examined;
  tally.excuse('after a wipe');
  tally.excuse('during a move', 0);
  tally.excuse('after a wipe', 2);
  return tally;
}

test.each([
  [5, pass('c', 'fine'), 'pass', 'fine (excused: 3 after a wipe)'],
  [0, pass('c', 'fine'), 'unknown', 'no reads (excused: 3 after a wipe)'],
  [5, reportProblem('c', 'fail', 'code', 'stale'), 'fail', 'stale'],
])(
  'a verdict counts %i examined things and the excused ones',
  (examined, found, verdict, reason) => {
    expect(tallyOf(examined).conclude(found, 'reads')).toMatchObject({
      verdict,
      reason,
      examined,
      excused: { 'after a wipe': 3 },
    });
  },
);
