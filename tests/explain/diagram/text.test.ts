import { renderDiagram } from '../../../src/explain/diagram/text';
import { type DiagramMark, type Sign, SIGNS } from '../../../src/explain/diagram/model';
import type { SimulationEvent } from '../../../src/history/event';
import { markOf } from '../../../src/explain/diagram/marks';

const up = () => 'up' as const;

test('a diagram has a column per node, a row per tick and a legend', () => {
  const marks: DiagramMark[] = [
    { time: 5, node: 'n10', sign: 'lost', peer: 'n2', weight: 2 },
    { time: 7, node: 'n2', sign: 'removed', peer: 'n10', weight: 3 },
    { time: 7, node: 'n2', sign: 'received', peer: 'n3', weight: 1 },
    { time: 7, node: 'n9', sign: 'crashed', weight: 2 },
  ];
  expect(renderDiagram({ nodes: ['n10', 'n2'], marks, stateAt: up })).toEqual([
    'tick    n2            n10',
    '5       |             x2',
    '7       -10 <3        |',
    '<3 received from n3, x3 message to n3 lost, -3 removed n3',
  ]);
});

test('with too many rows, keeps the most important and most recent and counts the rest', () => {
  const marks = Array.from({ length: 60 }, (_, time): DiagramMark => {
    return { time, node: 'n1', sign: 'received', peer: 'n2', weight: time === 3 ? 2 : 1 };
  });
  const lines = renderDiagram({ nodes: ['n1'], marks, stateAt: up });
  expect(lines.length).toBeLessThanOrEqual(25);
  expect(lines[1]).toBe('3       <2');
  expect(lines.length).toBe(14);
  expect(lines.at(-2)).toBe('59      <2');
  expect(lines.at(-1)).toBe('<3 received from n3, 48 rows omitted');
});

test('with too many nodes, keeps the first columns and truncates the cells', () => {
  const nodes = Array.from({ length: 12 }, (_, i) => `n${i + 1}`);
  const marks = nodes.flatMap((node) =>
    [1, 2, 3, 4].map((i): DiagramMark => ({
      time: 1,
      node,
      sign: 'received',
      peer: `n${i}0${i}`,
      weight: 1,
    })),
  );
  const lines = renderDiagram({ nodes, marks, stateAt: up });
  expect(lines[0]).toMatch(/^tick +n1 +n2 +n3 +n4 +n5 +n6 +n7 +n8$/);
  expect(lines[1]).toMatch(/^1 +<101 \.\. +/);
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
});

test('fits in 25 lines with the full legend and a five-digit count of omitted rows', () => {
  const signs = Object.keys(SIGNS) as Sign[];
  const marks = Array.from({ length: 99_999 }, (_, time): DiagramMark => {
    return { time, node: 'n1', sign: signs[time % signs.length]!, weight: 4 };
  });
  const lines = renderDiagram({ nodes: ['n1'], marks, stateAt: up });
  expect(lines.length).toBe(25);
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
  expect(lines.at(-1)).toMatch(/\b\d{5} rows omitted$/);
});

test('always shows marks of the highest weight, however old', () => {
  const later = Array.from({ length: 60 }, (_, i): DiagramMark => {
    return { time: 100 + i, node: 'n1', sign: 'lost', peer: 'n2', weight: 3 };
  });
  const marks: DiagramMark[] = [{ time: 1, node: 'n2', sign: 'crashed', weight: 4 }, ...later];
  expect(renderDiagram({ nodes: ['n1', 'n2'], marks, stateAt: up })[1]).toMatch(/^1 +\| +CRASH$/);
});

test('shows duplicate marks once', () => {
  const mark: DiagramMark = { time: 1, node: 'n1', sign: 'crashed', weight: 4 };
  expect(
    renderDiagram({ nodes: ['n1'], marks: [mark, { ...mark, weight: 3 }], stateAt: up })[1],
  ).toBe('1       CRASH');
});

test('a message to a client is not shown as one to the node with the same number', () => {
  const sent = { kind: 'sent', id: 1, time: 1, node: 'n2', to: 'c1' } as unknown as SimulationEvent;
  expect(renderDiagram({ nodes: ['n2'], marks: markOf(sent, 4), stateAt: up })[1]).toBe(
    '1       >c1',
  );
});
