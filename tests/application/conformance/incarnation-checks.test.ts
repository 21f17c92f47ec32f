import { NewerIncarnations } from '../../../src/analysis/checks/membership/newer-incarnations';
import {
  checkRestartsKnown,
  Unsuspected,
} from '../../../src/analysis/checks/conformance/incarnation-checks';
import { ViewTracker } from '../../../src/analysis/checks/membership/view-tracker';
import { type EventView, createView } from '../../../src/host/base/events';
import { feed } from '../../support/feed-event';

let id = 0;

function event(kind: string, node: number, data: object = {}, time = id): EventView {
  return createView({ kind, node, id: ++id, time, cause: 0, a: 1, b: 0, c: 0, data });
}

describe('NewerIncarnations', () => {
  const fold = (...incarnations: number[]) => {
    const checked = new NewerIncarnations();
    feed(checked, event('started', 1));
    for (const incarnation of incarnations) {
      feed(checked, event('joined', 1, { member: 2, incarnation }));
    }
    return checked;
  };

  test('passes if every incarnation is higher than the previous one', () => {
    expect(fold(0, 1, 65_536).verdict().verdict).toBe('pass');
  });

  test.each([[[3, 3]], [[3, 2]]])('fails for %j', (incarnations) => {
    const { verdict, reason } = fold(...incarnations).verdict();
    expect([verdict, reason]).toEqual([
      'fail',
      `n1 added n2 again at incarnation ${incarnations[1]}, although it had already seen incarnation 3`,
    ]);
  });

  test('a restart clears the incarnations that the node has seen', () => {
    const checked = fold(3);
    feed(checked, event('started', 1));
    feed(checked, event('joined', 1, { member: 2, incarnation: 3 }));
    expect(checked.verdict().verdict).toBe('pass');
  });
});

test('Unsuspected fails if any node suspects the given member', () => {
  const fold = new Unsuspected(3);
  feed(fold, event('suspected', 1, { member: 2 }));
  expect(fold.verdict().verdict).toBe('pass');
  feed(fold, event('suspected', 1, { member: 3 }));
  expect(fold.verdict()).toMatchObject({ verdict: 'fail', reason: 'n3 was suspected once' });
});

test('checkRestartsKnown fails until every other node learns of a restart', () => {
  const views = new ViewTracker();
  const tell = (time: number, kind: string, node: number, data?: object) => {
    feed(views, event(kind, node, data, time));
  };
  for (const node of [1, 2]) tell(0, 'started', node);
  for (const [node, member] of [
    [1, 2],
    [2, 1],
  ] as const)
    tell(1, 'joined', node, { member });
  tell(5, 'crashed', 2);
  tell(6, 'started', 2);
  tell(7, 'joined', 2, { member: 1 });
  expect(checkRestartsKnown(views, 8, 9).verdict).toBe('unknown');
  expect(checkRestartsKnown(views, 9, 9)).toMatchObject({
    verdict: 'fail',
    reason: 'n1 never learned that n2 restarted',
  });
  tell(8, 'returned', 1, { member: 2 });
  expect(checkRestartsKnown(views, 9, 9).verdict).toBe('pass');
});
