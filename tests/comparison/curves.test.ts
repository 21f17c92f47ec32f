import type { CompareRow } from '../../src/comparison/compare-rows';
import { renderComparisonSvg } from '../../src/comparison/comparison-charts';
import { assignRoles, axisOf } from '../../src/comparison/setting-roles';

function settingsOf(varied: Record<string, string>) {
  return Object.entries(varied).map(([name, values], index) => ({
    name,
    index,
    values: values.split(','),
  }));
}

test.each([
  [{ protocol: 'a,b', loss: '1%,2%', nodes: '5,9' }, ['loss', 'protocol', 'nodes']],
  [{ loss: '1%,2%', nodes: '5,9', protocol: 'a,b' }, ['loss', 'protocol', 'nodes']],
  [{ loss: '1%', nodes: '5,9', fail: '1s,2s' }, ['nodes', 'fail']],
  [{ protocol: 'a,b', heal: 'true,false' }, ['protocol', 'heal']],
])('%j gives the axis, lines and panels %j', (varied, expected) => {
  const { x, lines, panels } = assignRoles(settingsOf(varied));
  expect([x, lines!, ...panels].map(({ name }) => name)).toEqual(expected);
});

test.each([
  ['2s,500ms,1s,0', { '0': 0, '500ms': 25, '1s': 50, '2s': 100 }],
  ['0%,0.1,40%', { '0%': 0, '0.1': 25, '40%': 100 }],
  ['1/s,120/min,5/s', { '1/s': 0, '120/min': 25, '5/s': 100 }],
  ['64,512,4096', { '64': 0, '512': 50, '4096': 100 }],
  ['1s,auto', { '1s': 25, auto: 75 }],
])('places %s on the axis', (values, expected) => {
  const { ticks } = axisOf(settingsOf({ x: values })[0]!);
  expect(Object.fromEntries(ticks.map(({ text, at }) => [text, Math.round(at)]))).toEqual(expected);
});

const PLAIN = {
  title: 'x',
  seeds: ['1'],
  variants: [],
  fixed: [],
  derived: [],
  against: [],
  offered: [],
};

function draw(medians: Record<string, number>, more: Partial<CompareRow> = {}): string {
  const rows = Object.entries(medians).map(([values, median]): CompareRow => {
    const interval = [median - 1, median + 1] as const;
    const row = { figure: 'time', unit: 's', runs: 9, mean: median, predicted: undefined };
    return { ...row, values: values.split(' '), median, interval, ...more };
  });
  const settings = settingsOf({ loss: '4,0,1', protocol: 'a,<b>' });
  return renderComparisonSvg({ ...PLAIN, settings, shown: rows });
}

/** The vertices of each path of a class. */
function pathsOf(svg: string, name: string): number[][][] {
  return [...svg.matchAll(new RegExp(`d="([^"]+)" class="${name}"`, 'g'))].map(([, d]) =>
    d!.match(/[\d.]+,[\d.]+/g)!.map((pair) => pair.split(',').map(Number)),
  );
}

test('a line goes through its medians from left to right, inside its band', () => {
  const svg = draw({ '4 a': 9, '0 a': 1, '1 a': 5, '0 <b>': 2, '1 <b>': 2 });
  const [first, second] = pathsOf(svg, 'median');
  // The plot spans x from 82 to 310, and y from 212 (0 s) to 46 (10 s).
  expect(first!.flat()).toEqual([82, 195.4, 139, 129, 310, 62.6]);
  expect(second!.flat()).toEqual([82, 178.8, 139, 178.8]);
  expect(pathsOf(svg, 'band')[0]!.map(([, y]) => y)).toEqual([178.8, 112.4, 46, 79.2, 145.6, 212]);
  expect(svg).toContain('&lt;b&gt;');
  expect(svg).not.toMatch(/predicted|never|<b>/);
});

test('draws a prediction, and marks an event that never happened outside the line', () => {
  const svg = draw({ '0 a': 1, '1 a': 9, '4 a': Infinity }, { predicted: [5, 10] });
  expect(pathsOf(svg, 'median')[0]).toHaveLength(2);
  expect(pathsOf(svg, 'predicted')[0]!.map(([, y]) => y)).toEqual([129, 129, 129, 46, 46, 46]);
  expect(svg).toContain('>never</text>');
  expect(svg).not.toMatch(/NaN|Infinity/);
});

test('a varied rate is drawn at the load that it offered', () => {
  const rows = ['1/s', '2/s'].map((rate): CompareRow => {
    const row = { figure: 'throughput', unit: 'ops/s', runs: 1, median: 5, mean: 5 };
    return { ...row, values: [rate], interval: undefined, predicted: undefined };
  });
  const offered = rows.map((row, i) => ({ ...row, median: 10 * (i + 1) }));
  const settings = settingsOf({ 'workload.ratePerClient': '1/s,2/s' });
  const svg = renderComparisonSvg({ ...PLAIN, settings, shown: rows, offered });
  expect(svg).toContain('offered load, ops/s');
  expect(pathsOf(svg, 'median')[0]!.map(([x]) => x)).toEqual([(82 + 310) / 2, 310]);
});

describe('a trade-off', () => {
  /** Draws points such as `{ '5 a': [x, y] }`, in which NaN is a measure without a row. */
  function drawPairs(points: Record<string, [number, number]>): string {
    const rows = Object.entries(points).flatMap(([setting, medians]) => {
      const row = { unit: 's', runs: 1, mean: 0, interval: undefined, predicted: undefined };
      const values = setting.split(' ');
      return medians.map((median, i): CompareRow => ({ ...row, figure: 'xy'[i]!, values, median }));
    });
    const shown = rows.filter(({ median }) => !Number.isNaN(median));
    const against = shown.filter(({ figure }) => figure === 'x');
    const settings = settingsOf({ timeout: '3,1,2,4', protocol: 'a,b' });
    const variants = Object.keys(points).map((each) => ({
      overrides: [],
      values: each.split(' '),
    }));
    const svg = renderComparisonSvg({ ...PLAIN, variants, settings, shown, against });
    expect(svg).not.toMatch(/NaN|Infinity|undefined/);
    return svg;
  }

  test('joins the points of each line in the order of their setting', () => {
    const svg = drawPairs({
      '3 a': [5, 0],
      '1 a': [0, 10],
      '2 a': [10, 5],
      '1 b': [5, 5],
      '2 b': [0, 0],
    });
    // The plot spans x from 68 to 516, and y from 344 to 40.
    expect(pathsOf(svg, 'median').map((line) => line.flat())).toEqual([
      [68, 40, 516, 192, 292, 344],
      [292, 192, 68, 344],
    ]);
  });

  test('has a place for 0 on a logarithmic axis', () => {
    const svg = drawPairs({ '1 a': [1, 100], '2 a': [2, 10], '3 a': [3, 1], '4 a': [4, 0] });
    expect(svg).toContain('y, s (log scale)');
    expect(pathsOf(svg, 'median')[0]!.map(([, y]) => y)).toEqual([40, 170.7, 301.4, 344]);
  });

  test('names equal points together, and separates those of different lines', () => {
    const svg = drawPairs({ '1 a': [0, 0], '2 a': [0, 0], '1 b': [0, 0] });
    expect(svg).toContain('>1, 2</text>');
    expect(svg).toContain('translate(64.5 344.0)');
    expect(svg).toContain('translate(71.5 344.0)');
  });

  test('marks an event that never happened, and names a point that it cannot draw', () => {
    const svg = drawPairs({
      '1 a': [1, 1],
      '2 a': [Infinity, 2],
      '3 a': [NaN, 3],
      '4 a': [2, NaN],
    });
    expect(svg).toContain('>never</text>');
    expect(pathsOf(svg, 'median')).toEqual([]);
    expect(svg).toContain('2 points are missing');
  });
});
