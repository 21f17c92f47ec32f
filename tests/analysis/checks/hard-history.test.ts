import { cluster } from '../../../src';
import { AppsPass } from '../../../src/analysis/checks/apps-pass';
import { TOO_HARD } from '../../../src/analysis/linearizability/format-conflict';
import { clientAddress } from '../../../src/host/base/address';
import { app } from '../../support/app-runs';
import { feed } from '../../support/feed-event';

test('a history that is too hard has a code that no search excuses, even beside an empty one', () => {
  const check = new AppsPass(
    cluster({ nodes: 3, preset: 'production', duration: '2s', apps: [app('')] }),
  );
  const kind = 'appAsserted';
  const node = clientAddress(1);
  for (const detail of [TOO_HARD, 'no recorded call completed']) {
    const data = { kind, assertion: 'linearizable', name: '', holds: true, detail, source: '' };
    feed(check, { id: 1, cause: 0, time: 0, a: 0, b: 0, c: 0, kind, node, data });
  }
  expect(check.verdict(1)).toMatchObject({
    verdict: 'unknown',
    problems: [{ code: 'outOfBudget' }],
  });
});
