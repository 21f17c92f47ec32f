import { sectionOf } from '../../../src/explain/model/types';
import { explainedCheck } from '../../support/explained-runs';
import { pinnedScenarioOf } from '../../support/pinned-settings';

test('a lost quorum names the dead joiner and the stopped owner', () => {
  const yaml = `duration: 16s
cluster: { preset: production, nodes: 4, later: [n4] }
workload: { clients: 1, ratePerClient: 4/s, keys: { count: 20, preload: true }, from: 10s }
faults:
  - { at: 3s, link: { to: n4, messages: [streamKeys], cut: true } }
  - { at: 3s, start: n4 }
  - { id: dies, at: 7s, crash: n4 }
  - { id: term, at: 8s, stop: n3 }
expect: [{ availability: { atLeast: 99% } }]`;
  const [explained] = explainedCheck(pinnedScenarioOf(yaml), '1', 'availability');
  const { why } = sectionOf(explained!.explanation, 'headline')!;
  expect(why).toMatch(/n3 stopped at [\d.]+ s \(event \d+, step "term"\)/);
  expect(why).toMatch(/n4 crashed at 7 s \(event \d+, step "dies"\)\. n4 was still joining/);
});
