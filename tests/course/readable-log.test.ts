import * as fc from 'fast-check';
import { formatDottedAddress } from '../../src/host/base/address';
import type { LogEntry } from '../../src/course/dbg-log';
import type { LogFilter } from '../../src/course/log-filter';
import { ReadableLog } from '../../src/course/readable-log';
import { anyCharacter } from '../support/any-character';
import { scaledTrials } from '../support/trials';

const plain = (_: number, name: string) => name;

/** Formats a log, returning its lines, the collapsed membership lines and the summary. */
function read(entries: readonly LogEntry[], filter: LogFilter = {}, collapses = true) {
  const log = new ReadableLog(filter, collapses, plain);
  const lines = entries.map((entry) => log.formatEntry(entry)).filter((line) => line !== undefined);
  return { lines, collapsed: log.collapsedLines(), summary: log.summaryLine(0, 0) };
}

const entry = (address: string, time: number, text: string) => ({ address, time, text });

const LOG = [
  entry('1.0.0.0:0', 0, 'APP'),
  entry('1.0.0.0:0', 1, 'Node 4.0.0.0:0 joined at time 1'),
  entry('232.3.0.0:0', 100, 'Node failed at time=100'),
  entry('1.0.0.0:0', 121, 'Node 4.0.0.0:0 removed at time 121'),
  entry('4.0.0.0:0', 1000, 'READ OPERATION KEY: k VALUE: v at time: 1000'),
];

test('aligns tick, node and text, and collapses joins and removals', () => {
  expect(read(LOG)).toEqual({
    lines: [
      '   0  n1     APP',
      ' 100  n1000  Node failed at time=100',
      '1000  n4     READ OPERATION KEY: k VALUE: v at time: 1000',
    ],
    collapsed: [
      '',
      'Joins and removals, and their ticks:',
      'n1     joined 1: n4 at 1  removed 1: n4 at 121',
      '',
    ],
    summary: '3 of 5 lines shown, 2 collapsed (--all shows them).',
  });
});

test('without collapsing, joins and removals stay in order', () => {
  const { lines, collapsed, summary } = read(LOG, {}, false);
  expect(lines[1]).toBe('   1  n1     Node 4.0.0.0:0 joined at time 1');
  expect(lines).toHaveLength(5);
  expect(collapsed).toEqual([]);
  expect(summary).toBe('5 of 5 lines shown.');
});

test('filtered entries are neither shown nor collapsed', () => {
  expect(read(LOG, { from: 100 })).toMatchObject({
    collapsed: ['', expect.any(String), 'n1     removed 1: n4 at 121', ''],
    summary: '2 of 5 lines shown, 1 collapsed (--all shows them).',
  });
  expect(read(LOG, { node: 4 })).toEqual({
    lines: ['1000  n4     READ OPERATION KEY: k VALUE: v at time: 1000'],
    collapsed: [],
    summary: '1 of 5 lines shown.',
  });
});

test('node names are colored by node number', () => {
  const log = new ReadableLog({}, true, (node, name) => `<${node}>${name}</>`);
  expect(log.formatEntry(LOG[0]!)).toBe('   0  <1>n1   </>  APP');
  log.formatEntry(LOG[1]!);
  expect(log.collapsedLines()[2]).toBe('<1>n1   </>  joined 1: n4 at 1');
});

test('an address that is not a node address is shown unchanged', () => {
  const { lines } = read([entry('-1.-2.0.0:7', 3, 'APP')]);
  expect(lines).toEqual(['   3  -1.-2.0.0:7  APP']);
});

test('the summary counts skipped, malformed and omitted lines', () => {
  expect(new ReadableLog({}, true, plain).summaryLine(3, 2)).toBe(
    '0 of 0 lines shown, 2 longer than 4096 bytes skipped, 3 malformed.',
  );
  const many = Array.from({ length: 1002 }, (_, i) =>
    entry(formatDottedAddress(i + 1), 1, 'Node 1.0.0.0:0 joined at time 1'),
  );
  expect(read(many).summary).toBe(
    '0 of 1002 lines shown, 1002 collapsed (--all shows them), ' +
      '2 of these omitted (too many nodes).',
  );
});

test('control characters and line breaks are escaped', async () => {
  const anyText = fc.oneof(
    fc.string({ unit: anyCharacter }),
    fc.constantFrom(
      '\u001b[2J\u0007',
      '\u009b31m',
      'a\r\nb',
      '\u202eabc',
      '\u2028',
      '\0',
      '\u007f',
    ),
  );
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(anyText, fc.nat(), anyText)),
      fc.boolean(),
      (found, collapses) => {
        const entries = found.map(([address, time, text]) => ({ address, time, text }));
        const { lines, collapsed, summary } = read(entries, {}, collapses);
        for (const line of [...lines, ...collapsed, summary]) {
          expect(line).not.toMatch(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/u);
        }
        expect(lines).toHaveLength(entries.length);
      },
    ),
    { seed: 1, numRuns: scaledTrials(500) },
  );
});
