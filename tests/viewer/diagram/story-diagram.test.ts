import { drawSequence, type Row, type Shape } from '../../../src/viewer/diagram/story-diagram';

function all(shape: Shape, name: string): Shape[] {
  const inner = shape.content.flatMap((each) => (typeof each === 'string' ? [] : all(each, name)));
  return shape.name === name ? [shape, ...inner] : inner;
}

const row = (node: string, more: Partial<Row> = {}): Row => {
  return { event: 1, time: 1, nodes: [node], input: 'x', outcome: '', ...more };
};

test('an arrow shows the fate of its message, and its far end gets a lane', () => {
  const fates = ['arrived', 'pending', 'lost'] as const;
  const rows = fates.map((fate) => row('n2', { arrow: { from: 'n2', to: 'n10', fate } }));
  const { picture } = drawSequence({ rows }, {});
  expect(all(picture, 'path').map(({ attributes }) => attributes['class'])).toEqual(fates);
  const lanes = all(picture, 'text').filter(({ attributes }) => attributes['class'] === 'lane');
  expect(lanes.map(({ content }) => content[0])).toEqual(['n2', 'n10']);
});

test('the legend explains the bands, and counts the omitted steps', () => {
  const bands = [
    { kind: 'down', node: 'n1', from: 0, to: 2 },
    { kind: 'paused', node: 'n9', from: 0, to: 1 },
  ] as const;
  const { picture } = drawSequence({ rows: [row('n1'), row('n1')], bands, omitted: 7 }, {});
  const legend = all(picture, 'text').filter(({ attributes }) => attributes['class'] === 'legend');
  expect(legend.map(({ content }) => content[0])).toEqual([
    'A gray bar marks a node that is down.',
    'Left out 7 less relevant steps.',
  ]);
});
