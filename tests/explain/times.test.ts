import { readFileSync } from 'node:fs';
import { describeFault } from '../../src/explain/format/describe-fault';
import { renderDiagram } from '../../src/explain/diagram/text';
import { wrapLine } from '../../src/analysis/wrap-line';
import { explainedCheck } from '../support/explained-runs';
import { scenarioOf } from '../support/yaml-files';

test('explanations of YAML scenarios give times in seconds, never in ticks', () => {
  const yaml = readFileSync('testcases/anomalies/S01-stale-read.fault.yaml', 'utf8');
  const [explained] = explainedCheck(scenarioOf(yaml), '1', 'acknowledgedWritesSurvive');
  const text = explained!.lines.join('\n');
  expect(text).toMatch(/^At 10\.065 s \(event \d+\), n3's read/m);
  expect(text).toContain('from 9 s to 11 s: latency of 300 ms from n1 to n2 and n3');
  expect(text).not.toContain('tick');
});

test('durations stay in ticks if ticks have no length', () => {
  const rule = { clock: { nodes: [1] }, stepTicks: 20 };
  const step = { id: 'skew', at: 1, ...rule, rule };
  expect(describeFault(step)).toBe('clock on n1 was set 20 ticks ahead');
  expect(describeFault(step, 1000)).toBe('clock on n1 was set 20 ms ahead');
});

test('the time column of a diagram widens to fit its longest time', () => {
  const marks = [250, 110_308].map((time) => ({
    time,
    node: 'n1',
    text: 'ok',
    weight: 2 as const,
  }));
  expect(renderDiagram({ nodes: ['n1'], marks, stateAt: () => 'up', tickMicros: 1000 })).toEqual([
    'time       n1',
    '250 ms     ok',
    '110.308 s  ok',
  ]);
});

test('wrapping keeps a number and its time unit on one line', () => {
  const start = 'x'.repeat(73);
  expect(wrapLine(`${start} 10.072 s later`)).toEqual([start, '  10.072 s later']);
});
