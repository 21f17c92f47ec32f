/** Why a node that is up is in somebody's view no more, or was never. */

import { explainedCheck } from '../../../support/explained-runs';
import { scenarioOf } from '../../../support/yaml-files';

function textOf(cluster: string, faults: string, duration = '3min'): string {
  const file = `duration: ${duration}\ncluster: ${cluster}\nfaults: [${faults}]\nexpect: [viewsAgree]\n`;
  const [{ lines } = { lines: [] }] = explainedCheck(scenarioOf(file), '1', 'viewsAgree');
  return lines.join('\n').replace(/\n +(?=\S)/g, ' ');
}

test('it is back under the incarnation that the others had removed', () => {
  const text = textOf(
    '{ nodes: 3, membership: { protocol: heartbeat, incarnations: forgotten } }',
    '{ id: down, at: 30s, crash: { nodes: n3, restartAfter: 60s } }',
  );
  expect(text).toMatch(
    /^n3 restarted \(boot 2\) at tick 90000 \(event \d+, step "down restart"\), and n1 does not have n3 in its view at the end, tick 180000, because n3 is there under incarnation 0, which n1 had removed at tick 51000 \(event \d+\): only a newer one comes back\./,
  );
  expect(text).toMatch(/n3 sent n1 \d+ messages: all arrived\./);
  expect(text).toMatch(/^51000 +-3/m);
});

test.each(['swim', 'lifeguard'])('%s without heal: nobody asks again after a partition', (name) => {
  const text = textOf(
    `{ nodes: 4, membership: { protocol: ${name}, heal: false } }`,
    '{ id: split, at: 20s, partition: { groups: [[n1, n2], [n3, n4]], for: 80s } }',
  );
  expect(text).toMatch(/^n1 removed n3 at tick \d+ \(event (\d+)\), and n1 does not have n3/);
  expect(text).toContain(
    'because step "split", which had cut them off, was over at tick 100000, and since then neither asked the other.',
  );
  expect(text).toMatch(/n3 sent n1 nothing\. +n1 sent n3 nothing\. +n3 sent others \d+ messages/);
  expect(text).toMatch(/--event \d+ explains the removal\./);
});

test('it is still cut off, or cannot hear that it was removed', () => {
  const cut = (link: string) =>
    textOf(
      '{ nodes: 3, membership: lifeguard }',
      `{ id: cut, at: 30s, link: { ${link}, cut: true } }`,
      '20min',
    );
  expect(cut('from: n3')).toContain('because n3 is still cut off from it (step "cut")');
  expect(cut('to: n3')).toContain(
    'because n3 did not hear that it was removed: nothing came from n1.',
  );
});

test('nobody whom it could join is left', () => {
  const text = textOf(
    '{ nodes: 4, later: [n4], membership: { protocol: swim, introducers: [n1] } }',
    '{ at: 30s, crash: n1 }, { at: 60s, start: n4 }',
  );
  expect(text).toMatch(/^n4 started at tick 60000 .* because neither asked the other\./);
  expect(text).toMatch(/n4 sent others \d+ messages: all dropped \(n1 crashed, step "crash/);
});
