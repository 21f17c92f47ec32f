import { createApplication } from '../../../src/application/create-application';
import type { EventView, EventName } from '../../../src/host/base/events';
import { diagnose } from '../../../src/hash-table/ring/diagnosis';
import { scenarioOf } from '../../support/yaml-files';

function simulate(text: string, kind: EventName) {
  const events: EventView[] = [];
  const sink = { kinds: [kind], on: (event: EventView) => events.push(event.copy()) };
  const application = createApplication(scenarioOf(text), '1', [sink]);
  const queriesOf = (node: number) =>
    application.deployment!.server(node).reactor!.main.node.queries!;
  return { application, events, queriesOf };
}

test('every node reports a join that receives no data, until it does', () => {
  const { application, events, queriesOf } = simulate(
    `duration: 40s
cluster: { nodes: 4, preset: production, later: [n4] }
faults: [{ at: 2s, start: n4 }, { at: 2s, link: { messages: [streamKeys], loss: 100%, for: 30s } }]`,
    'ringChangeStalled',
  );
  application.advanceTo(31_000);
  expect(events.map(({ node }) => node).sort()).toEqual([1, 2, 3, 4]);
  expect(events.find(({ node }) => node === 4)!.data).toMatchObject({ from: [1, 2, 3] });
  expect(diagnose(queriesOf(1).ringFacts())).toEqual([{ cause: 'streamStalled', nodes: [4] }]);
  expect(queriesOf(1).grayFailures().isRingChangeStalled).toBe(true);
  application.advance();
  expect(queriesOf(1).grayFailures().isRingChangeStalled).toBe(false);
  expect(queriesOf(1).status().ring!.owners).toHaveLength(4);
});

test('a join that waits for the disk of the joining node is reported as stalled', () => {
  const { application, events } = simulate(
    `duration: 40s
cluster: { nodes: 4, preset: production, later: [n4] }
workload: { clients: 1, from: 1s, to: 2s, thinkTime: 50ms, keys: 10, mix: { put: 100% } }
faults: [{ at: 2s, start: n4 }, { when: ringChanged, from: 2s, disk: { nodes: n4, slowSync: 60s } }]`,
    'ringChangeStalled',
  );
  application.advance();
  expect(events.map(({ node }) => node)).toEqual(expect.arrayContaining([1, 2, 3]));
});

test('a joining node that has lost contact with the owners logs what to do', () => {
  const { application, events } = simulate(
    `duration: 25s
cluster: { nodes: 3, preset: production, later: [n2, n3] }
faults: [{ at: 2s, start: n2 }, { at: 2500ms, crash: n1 }]`,
    'startup',
  );
  application.advance();
  expect(events.at(-1)).toMatchObject({
    node: 2,
    data: {
      text: expect.stringMatching(/no ring owner responds \(n1 at n1:7000\).*--join$/) as string,
    },
  });
});

test('an owner that is still reading its ring does not report the loss of a former founder', () => {
  const { application, events } = simulate(
    `duration: 60s
cluster: { nodes: 2, later: [n2], preset: production, replication: { n: 1, r: 1, w: 1 } }
faults:
  - { at: 1s, start: n2 }
  - { at: 6s, removeOwner: { node: n1, by: n2 } }
  - { at: 10s, crash: n1 }
  - { at: 11s, crash: { nodes: n2, restartAfter: 1s } }
  - { at: 11s, disk: { nodes: n2, slow: 8s } }`,
    'startup',
  );
  application.advance();
  expect(JSON.stringify(events.map(({ data }) => data))).not.toContain('no ring owner');
});
