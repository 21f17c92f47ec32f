import { messageDiagram } from '../../../src/cli/charts/message-diagram';
import type { DiagramMark } from '../../../src/analysis/explain/diagram/model';

const FRAME = { left: 24, top: 40, right: 776 };

function drawn(nodes: readonly string[], marks: readonly DiagramMark[]) {
  const { markup } = messageDiagram({ nodes, marks, stateAt: () => 'up' }, FRAME);
  const source = markup.map((part) => part.source).join('');
  const texts = [...source.matchAll(/<text[^>]*>([^<]*)</g)].map(([, text]) => text);
  const endsOf = (name: string) => source.split(`url(#${name})`).length - 1;
  return { texts, arrived: endsOf('arrived'), late: endsOf('late'), lost: endsOf('lost') };
}

const SENT = { id: 7, from: 'n1', to: 'n2', sentAt: 1 } as const;

test('draws one arrow per message, whether one or both ends are marked', () => {
  const start = { ...SENT, fate: 'under way', fateAt: 1 } as const;
  const end = { ...SENT, fate: 'arrived', fateAt: 3 } as const;
  const marks: DiagramMark[] = [
    { time: 1, node: 'n1', sign: 'sent', peer: 'n2', weight: 4, message: start },
    { time: 3, node: 'n2', sign: 'received', peer: 'n1', weight: 1, message: end },
  ];
  const both = drawn(['n1', 'n2'], marks);
  expect(both).toEqual({ texts: ['n1', 'n2', 'tick', '1', '3'], arrived: 1, late: 0, lost: 0 });
  // Rows with a higher weight push out the row of the arrival.
  const others = Array.from({ length: 30 }, (_, i): DiagramMark => {
    return { time: 10 + i, node: 'n1', text: 'asked', weight: 3 };
  });
  const cropped = drawn(['n1', 'n2'], [...marks, ...others]);
  expect(cropped).toMatchObject({ arrived: 1, late: 0 });
  expect(cropped.texts).not.toContain('3');
  expect(cropped.texts).toContain('7 rows omitted.');
  expect(drawn(['n1', 'n2'], marks.slice(0, 1))).toMatchObject({ arrived: 0, late: 1 });
});

test('labels an undelivered message with its destination and the reason', () => {
  const marks = (['lost', 'cut', 'link full'] as const).map((fate, time): DiagramMark => {
    return {
      time,
      node: 'n1',
      sign: 'lost',
      peer: 'n2',
      weight: 2,
      message: { ...SENT, id: time, fate, sentAt: time, fateAt: time },
    };
  });
  const { texts, lost } = drawn(['n1', 'n2'], marks);
  expect(lost).toBe(3);
  expect(texts).toEqual(
    expect.arrayContaining(['to n2: lost', 'to n2: blocked', 'to n2: dropped']),
  );
});

test('gives one label to the messages that are lost at the same place', () => {
  const fates = { n1: 'lost', n3: 'cut', n4: 'cut', n5: 'lost' } as const;
  const marks = (['n1', 'n3', 'n4', 'n5'] as const).map((to, id): DiagramMark => {
    const message = { id, from: 'n2', to, fate: fates[to], sentAt: 1, fateAt: 1 } as const;
    return { time: 1, node: 'n2', sign: 'lost', peer: to, weight: 2, message };
  });
  const { texts } = drawn(['n1', 'n2', 'n3', 'n4', 'n5'], marks);
  expect(texts.filter((text) => text!.startsWith('to '))).toEqual([
    'to n1: lost',
    'to n3, n4: blocked; to n5: lost',
  ]);
});

test('expands marks into words, and names nodes that have no lifeline', () => {
  const message = { ...SENT, from: 'n9', fate: 'arrived', fateAt: 5 } as const;
  const marks: DiagramMark[] = [
    { time: 5, node: 'n2', sign: 'received', peer: 'n9', weight: 1, message },
    { time: 5, node: 'n2', sign: 'removed', peer: 'n3', weight: 4 },
    { time: 6, node: 'n1', sign: 'result', text: 'ok', weight: 4 },
    { time: 6, node: 'n1', text: 'ok', weight: 3 },
    { time: 7, node: 'n1', sign: 'crashed', weight: 4 },
    { time: 7, node: 'n2', sign: 'timer', weight: 1 },
  ];
  expect(drawn(['n1', 'n2'], marks).texts.filter((text) => !/^(n|tick|\d)/.test(text!))).toEqual([
    'removed n3, from n9',
    'client received ok',
    'timer',
    'crashes',
  ]);
});

test.each(['x2', 'CRASH', 'constructor'])('shows a store event named %s as it is', (text) => {
  expect(drawn(['n1'], [{ time: 1, node: 'n1', text, weight: 3 }]).texts).toContain(text);
});
