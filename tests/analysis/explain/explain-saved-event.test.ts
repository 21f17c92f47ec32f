import { explainSavedEvent } from '../../../src/analysis/explain/explain-saved-event';
import { runScenario } from '../../../src/index';
import { cluster } from '../../../src/scenario/builder/cluster';

const scenario = cluster({
  nodes: 4,
  durationTicks: 100,
  faults: [{ id: 'crash', at: 50, crash: { nodes: [3] } }],
});

function told(level: 'outcomes' | 'messages', find: { kind: 'removed' } | { kind: 'timer' }) {
  const all = runScenario(scenario, { seed: '1', events: 'messages' });
  const { id } = all.events.where(find)[0]!;
  const { events } = runScenario(scenario, { seed: '1', events: level });
  return explainSavedEvent({ events, level, plan: all.plan }, id).join('\n');
}

test('with all events kept the whole chain is told, to its beginning', () => {
  const text = told('messages', { kind: 'removed' });
  expect(text).toMatch(
    /^n\d removed n3 at tick \d+ \(event \d+\)\.\n\nIts causes, latest first:\n/,
  );
  expect(text).toMatch(/'s timer "period" fired, as \d+ times before, from tick \d+ on/);
  expect(text).toMatch(/n\d started$/);
});

test('with some, what is there, and what is missing', () => {
  const text = told('outcomes', { kind: 'removed' });
  expect(text).toMatch(/\nEvent \d+, which led to it, was not kept\. .* level outcomes were kept/);
  expect(told('outcomes', { kind: 'timer' })).toMatch(/^Event \d+ was not kept\. /);
});
