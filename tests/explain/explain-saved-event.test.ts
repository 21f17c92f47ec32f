import { explainSavedEvent } from '../../src/explain/explain-saved-event';
import { runScenario } from '../../src/index';
import { cluster } from '../../src/scenario/builder/cluster';

const scenario = cluster({
  nodes: 4,
  durationTicks: 100,
  faults: [{ id: 'crash', at: 50, crash: { nodes: [3] } }],
});

function explainFirst(
  level: 'outcomes' | 'messages',
  find: { kind: 'removed' } | { kind: 'timer' },
) {
  const all = runScenario(scenario, { seed: '1', events: 'messages' });
  const { id } = all.events.where(find)[0]!;
  const { events } = runScenario(scenario, { seed: '1', events: level });
  return explainSavedEvent({ events, level, plan: all.plan }, id).join('\n');
}

test('a complete log yields the whole causal chain', () => {
  const text = explainFirst('messages', { kind: 'removed' });
  expect(text).toMatch(
    /^At tick \d+ \(event \d+\), n\d removed n3\.\n\nCausal chain, latest first:\n/,
  );
  expect(text).toMatch(/'s timer "period" fired \(\d+ times since tick \d+\)/);
  expect(text).toMatch(/n\d started$/);
});

test('a partial log yields the recorded part and names the first missing event', () => {
  const text = explainFirst('outcomes', { kind: 'removed' });
  expect(text).toMatch(
    /\nThe preceding cause, event \d+, is not in the saved log\. .* saved at level outcomes/,
  );
  expect(explainFirst('outcomes', { kind: 'timer' })).toMatch(
    /^Event \d+ is not in the saved log\. /,
  );
});
