import { parseAddress } from '../../../src/host/base/address';
import { viewedRun } from './viewed-run';

/** Pairs each timeout of a crashed node with the time that its observer's table had announced. */
function announcements(cluster: string) {
  const { history, timers } = viewedRun(`duration: 16s
cluster: { ${cluster} }
network: { latency: 20ms }
faults: [{ at: 1s, crash: { nodes: n3, restartAfter: 550ms } }, { at: 5s, crash: n2 }]`);
  const timeouts = history
    .where({ kind: ['suspected', 'removed'], member: 'n2' })
    .filter(({ cause }) => history.at(cause - 1)!.kind === 'timer');
  expect(new Set(timeouts.map(({ kind }) => kind)).size).toBe(2);
  return timeouts.map(({ kind, node, time }) => {
    const { id } = history.where({ time: { from: time - 900 } })[0]!;
    const table = timers.at(id - 1, parseAddress(node)!)!;
    const { suspectAt, removeAt } = table.rows.find(({ member }) => member === 2)!.timers!;
    return { time, announced: kind === 'suspected' ? suspectAt : removeAt, table };
  });
}

test.each([
  'nodes: 4, membership: { fail: 3s, remove: 6s }',
  'nodes: 4, membership: { period: 700ms, fail: 3s, remove: 5s }',
  'nodes: 4, membership: swim',
  'nodes: 14, membership: swim',
])('the timers run out exactly when a node acts, with %s', (cluster) => {
  for (const { time, announced } of announcements(cluster)) expect(announced).toBe(time);
});

test("Lifeguard's timers are marked as the earliest times", () => {
  for (const { time, announced, table } of announcements('nodes: 5, membership: lifeguard'))
    expect([table.isLowerBound, announced <= time]).toEqual([true, true]);
});

test('a node that is paused or down has no timers, and SWIM has none for a member that has answered', () => {
  const { history, timers } = viewedRun(`duration: 5s
cluster: { nodes: 4, membership: swim }
faults: [{ at: 4s, pause: n1 }, { at: 4s, crash: n2 }]`);
  const [paused, down] = [1, 2].map((node) => timers.at(history.length, node)!);
  expect([paused!.note, down!.note]).toEqual([
    'n1 is paused, and so are its timers.',
    'n2 is not running.',
  ]);
  const [ack] = history.where({ kind: 'delivered', type: 'ack', node: 'n3', time: { from: 2000 } });
  const running = (events: number) => timers.at(events, 3)!.rows.filter((row) => row.timers).length;
  expect([running(ack!.id - 1), running(ack!.id)]).toEqual([1, 0]);
});
