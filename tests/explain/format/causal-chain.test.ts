import { describeCausalChain } from '../../../src/explain/evidence/causal-chain';
import type { SimulationEvent } from '../../../src/index';
import { formatLine } from '../../../src/explain/render/format-explanation';

function timer(id: number, name = 'period'): SimulationEvent {
  return { kind: 'timer', id, time: id, cause: id - 1, node: 'n1', timer: name, number: 0 };
}

function chainOf(events: readonly SimulationEvent[]): string[] {
  const causes = new Map(events.map((event) => [event.id, event]));
  return describeCausalChain([...causes.keys()], causes, { faults: [] }).map((line) =>
    formatLine(line, {}).replace(/ +/g, ' '),
  );
}

test('a message and a repeating timer each collapse into one line', () => {
  const base = { type: 'gossip' } as const;
  expect(
    chainOf([
      { kind: 'delivered', id: 9, time: 9, cause: 8, node: 'n2', from: 'n1', ...base },
      { kind: 'sent', id: 8, time: 7, cause: 7, node: 'n1', to: 'n2', bytes: 3, ...base },
      timer(7),
      timer(6),
      timer(5),
      timer(4, 'contact'),
      { kind: 'started', id: 1, time: 1, cause: 0, node: 'n1', boot: 1 },
    ]),
  ).toEqual([
    'tick 9 event 9 n2 received gossip from n1, sent at tick 7',
    `tick 7 event 7 n1's timer "period" fired (3 times since tick 5)`,
    `tick 4 event 4 n1's timer "contact" fired`,
    'tick 1 event 1 n1 started',
  ]);
});

test('a long chain shows both ends and counts the events in between', () => {
  const names = (id: number) => `t${id}`;
  const lines = chainOf(Array.from({ length: 50 }, (_, i) => timer(50 - i, names(50 - i))));
  expect(lines).toHaveLength(13);
  expect(lines[9]).toContain('"t41"');
  expect(lines[10]).toBe('... 38 events omitted');
  expect(lines.at(-1)).toContain('"t1"');
});

test('causes that were not retained are counted as omitted', () => {
  const causes = new Map([timer(50), timer(1, 'x')].map((event) => [event.id, event]));
  const ids = Array.from({ length: 50 }, (_, i) => 50 - i);
  expect(describeCausalChain(ids, causes, { faults: [] })).toContain('... 48 events omitted');
});
