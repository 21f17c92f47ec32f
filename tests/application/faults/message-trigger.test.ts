import { runScenario } from '../../../src';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { scenarioOf } from '../../support/yaml-files';

const withTrigger = (when: string) =>
  scenarioOf(`duration: 5s
cluster: { nodes: 3, membership: swim }
faults: [{ when: { ${when} }, crash: n2 }]`);

test('`when.messages` waits until one of the message kinds is sent', () => {
  const scenario = withTrigger('event: sent, node: n2, messages: [ack]');
  const { events } = runScenario(scenario, { events: 'messages' });
  const sent = [...events.where({ kind: 'sent', node: 'n2' })];
  const acks = [...events.where({ kind: 'sent', node: 'n2', type: 'ack' })];
  expect(acks[0]!.time).toBeGreaterThan(sent[0]!.time);
  expect([...events.where({ kind: 'crashed' })]).toMatchObject([{ time: acks[0]!.time + 1 }]);
  expect(scenarioOf(toYaml(scenario))).toEqual(scenario);
});

test.each([
  ['event: crashed, messages: [ack]', 'applies only with `event: sent`'],
  ['event: sent, messages: []', 'list at least one message kind'],
  ['event: sent, messages: [akc]', 'unknown message kind "akc"'],
])('`when: { %s }` is rejected', (when, problem) => {
  expect(() => withTrigger(when)).toThrow(problem);
});
