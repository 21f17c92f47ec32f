/** Tests the rubrics against reference logs that do not come from the simulator. */

import { type Grade, Grader } from '../../../src/course/grade/grade';
import {
  COURSE_NODES,
  COURSE_RUBRICS,
  type CourseName,
} from '../../../src/course/grade/detect-scenario';
import type { RubricRow } from '../../../src/course/grade/rubric-row';
import type { LogEntry } from '../../../src/course/dbg-log';
import { DbgLogReader } from '../../../src/course/dbg-log-reader';
import { scaledTrials } from '../../support/trials';
import {
  MINIMAL_LOGS,
  type Costs,
  fileOf,
  FIRST_LINE,
  REFERENCE_LOGS,
  REFERENCE_NAMES,
  type ReferenceLine,
  type ReferenceLog,
} from './reference-logs';

const LOGS: [string, CourseName, ReferenceLog][] = [
  ...REFERENCE_NAMES.map((name): [string, CourseName, ReferenceLog] => [
    name,
    name,
    REFERENCE_LOGS[name],
  ]),
  ['read with 3 lines where 3 or 4 will do', 'read', MINIMAL_LOGS.read],
  ['update with 3 lines where 3 or 4 will do', 'update', MINIMAL_LOGS.update],
];

function entriesOf(text: string): LogEntry[] {
  const entries: LogEntry[] = [];
  const reader = new DbgLogReader((entry) => entries.push(entry));
  reader.add(Buffer.from(text));
  reader.finish();
  return entries;
}

function gradeOf(name: CourseName, entries: readonly LogEntry[]): Grade {
  const grader = new Grader({ rubric: COURSE_RUBRICS[name], cluster: { nodes: COURSE_NODES } });
  for (const entry of entries) grader.add(entry);
  return grader.grade();
}

function gradeText(name: CourseName, lines: readonly string[]): Grade {
  return gradeOf(name, entriesOf(fileOf(lines)));
}

/** The points lost, by rubric row. */
function lossOf({ rows }: Grade): Costs {
  const lost = rows.filter(({ points, of }) => points < of);
  return Object.fromEntries(lost.map(({ test, points, of }) => [test, of - points]));
}

function withoutWord({ text, word }: ReferenceLine): string {
  const at = text.lastIndexOf(word);
  return `${text.slice(0, at)}x${text.slice(at + 1)}`;
}

/**
 * The indexes of the lines to mutate. Each mutation regrades the whole log, so large groups of similar
 * lines are sampled; written-logs.integration.ts mutates every line.
 */
function sampleIndexes(lines: readonly ReferenceLine[]): number[] {
  const groups = new Map<string, number[]>();
  for (const [i, { text, word }] of lines.entries()) {
    const tickAndWord = `${text.split(' ')[2]} ${word}`;
    groups.set(tickAndWord, [...(groups.get(tickAndWord) ?? []), i]);
  }
  return [...groups.values()].flatMap((group) =>
    group.slice(0, Math.max(12, scaledTrials(group.length))),
  );
}

describe.each(LOGS)('%s', (_, name, { of, lines }) => {
  const texts = lines.map(({ text }) => text);
  const entries = entriesOf(fileOf(texts));
  const sample = sampleIndexes(lines).map((i) => ({
    ...lines[i]!,
    i,
    entry: entries[i]!,
    gradeWithout: gradeOf(name, entries.toSpliced(i, 1)),
  }));

  test('earns every point', () => {
    expect(gradeText(name, texts)).toMatchObject({ points: of, of });
    expect(entries).toHaveLength(lines.length);
  });

  test('deleting any line costs exactly the specified points', () => {
    const wrong = sample.flatMap(({ text, costs, gradeWithout }) => {
      const loss = lossOf(gradeWithout);
      return JSON.stringify(loss) === JSON.stringify(costs) ? [] : [{ text, costs, loss }];
    });
    expect(wrong).toEqual([]);
  });

  test("corrupting any line's keyword costs the same as deleting the line", () => {
    const wrong = sample.flatMap((line) => {
      const [spoiled] = entriesOf(`131\n${withoutWord(line)}`);
      const loss = lossOf(gradeOf(name, entries.with(line.i, spoiled!)));
      const { text, costs } = line;
      return JSON.stringify(loss) === JSON.stringify(costs) ? [] : [{ text, costs, loss }];
    });
    expect(wrong).toEqual([]);
  });

  test('every such loss names the missing line', () => {
    const silent = sample.flatMap(({ text, costs, gradeWithout: { rows } }) => {
      if (Object.keys(costs).length === 0) return [];
      const patterns = rows.flatMap(({ missing }) => missing.first.map((line) => line.text));
      return patterns.some((pattern) => isLike(pattern, text)) ? [] : [{ text, patterns }];
    });
    expect(silent).toEqual([]);
  });

  test('a row that lost points never reports the expected value as found', () => {
    const byServer = (text: string) => text.replace('coordinator:', 'server:');
    const grades = sample.flatMap(({ entry, i, gradeWithout }) => [
      gradeWithout,
      gradeOf(name, entries.toSpliced(i, 0, entry)),
      gradeOf(name, entries.with(i, { ...entry, text: byServer(entry.text) })),
    ]);
    const lost = grades.flatMap(({ rows }) => rows.filter(({ points, of: all }) => points < all));
    expect(lost).not.toEqual([]);
    expect(lost.filter(isAsExpected)).toEqual([]);
  });

  test('the header, line order and line endings do not matter', () => {
    const crlf = `${['anything', ...texts.toReversed()].join('\r\n')}\r\n`;
    expect(gradeOf(name, entriesOf(crlf))).toMatchObject({ points: of, of });
  });
});

/** `expected 3 or 4 success lines, found 4`, `expected 100 pairs, found 100 pairs`. */
function isAsExpected({ expected, found }: RubricRow): boolean {
  const isNumber = /^[0-9]+$/.test(found);
  const [counts = ''] = /^[0-9 or]+/.exec(expected) ?? [];
  return isNumber ? counts.trim().split(' or ').includes(found) : expected.includes(found);
}

/** Whether a line matches the template that the grader reports as missing. */
function isLike(pattern: string, text: string): boolean {
  const escaped = pattern.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  const source = escaped
    .replace(/^ A /, String.raw` \S+ `)
    .replace(/\\\[t\\\]/, String.raw`\[\d+\]`)
    .replace(/time t\b/, String.raw`time \d+`)
    .replace('transID=n', String.raw`transID=\d+`)
    .replace(/KEY: k\b/, String.raw`KEY: \S+`)
    .replace(/VALUE: v\b/, String.raw`VALUE: \S+`);
  return new RegExp(`^${source}$`).test(text);
}

/** Changes the first line that contains `part`. */
function spoiled(log: ReferenceLog, part: string, change: (text: string) => string): string[] {
  const index = log.lines.findIndex(({ text }) => text.includes(part));
  if (index < 0) throw new Error(`no line with ${part}`);
  return log.lines.map(({ text }, i) => (i === index ? change(text) : text));
}

function lossFor(name: CourseName, part: string, change: (text: string) => string): Costs {
  return lossOf(gradeText(name, spoiled(REFERENCE_LOGS[name], part, change)));
}

describe('changing one field costs the specified points', () => {
  const renamed = (from: string, to: string) => (text: string) => text.replace(from, to);

  test.each<[string, CourseName, string, (text: string) => string, Costs]>([
    // There are still 100 pairs, although one node logs ten others.
    [
      'a self-join names an unknown node',
      'singlefailure',
      ' 2.0.0.0:0 [6] Node 2',
      renamed('Node 2', 'Node 11'),
      {},
    ],
    // The course's graders match the failed node anywhere in the line.
    [
      'a removal is reworded',
      'singlefailure',
      'removed',
      renamed('Node 4.0.0.0:0 removed', '4.0.0.0:0 was removed'),
      {},
    ],
    [
      'a failure is reworded',
      'singlefailure',
      'Node failed',
      renamed('Node failed', 'Alas, Node failed'),
      {},
    ],
    // There are 99 pairs, and one node logs only eight others.
    [
      'a join duplicates another',
      'singlefailure',
      ' 2.0.0.0:0 [6] Node 3',
      renamed('Node 3', 'Node 5'),
      { join: 10 },
    ],
    // The rule only counts pairs, and there are still 100.
    [
      'a join names an unknown node',
      'singlefailure',
      ' 2.0.0.0:0 [6] Node 3',
      renamed('Node 3', 'Node 11'),
      {},
    ],
    [
      'a removal names the wrong node',
      'singlefailure',
      'removed',
      renamed('Node 4', 'Node 5'),
      { completeness: 10, accuracy: 10 },
    ],
    [
      'a removal names the wrong node',
      'msgdropsinglefailure',
      'removed',
      renamed('Node 4', 'Node 5'),
      { completeness: 15 },
    ],
    // Of 25 removals, 21 do not name node 3. The count for each other failed node is 20, which is
    // correct.
    [
      'a removal names a surviving node',
      'multifailure',
      'Node 3.0.0.0:0 removed',
      renamed('Node 3', 'Node 1'),
      { completeness: 2, accuracy: 2 },
    ],
    // Of 25 removals, 21 do not name node 3 and 19 do not name node 4.
    [
      'a removal names a different failed node',
      'multifailure',
      'Node 3.0.0.0:0 removed',
      renamed('Node 3', 'Node 4'),
      { completeness: 2, accuracy: 4 },
    ],
    [
      'a success has the wrong key',
      'create',
      'create success',
      renamed('ZqAAx', 'ZqAAy'),
      { create: 3 },
    ],
    [
      'an operation has the wrong key',
      'create',
      'OPERATION',
      renamed('ZqAAx', 'ZqAAy'),
      { create: 3 },
    ],
    [
      'a fail names a valid key',
      'delete',
      'delete fail',
      renamed('invalidKey', 'ZqAAx'),
      { 'delete invalid': 4 },
    ],
    // This makes 51 valid keys.
    [
      'the invalid operation names a valid key',
      'delete',
      'OPERATION KEY: invalid',
      renamed('invalidKey', 'ZqAAx'),
      { delete: 3 },
    ],
    [
      'a success in T2 has the wrong value',
      'read',
      'read success at time 176',
      renamed('value0', 'stale'),
      { T2: 9 },
    ],
    [
      'the timeout has the wrong key',
      'update',
      'update fail at time 235',
      renamed('ZqAAx', 'other'),
      { 'T3 part 1': 9 },
    ],
    // The line moves into the window of T3 part 2.
    [
      'the timeout is too late',
      'read',
      'read fail at time 235',
      renamed('[235]', '[276]'),
      { 'T3 part 1': 9 },
    ],
    // A fifth success in T3 part 2 and only two in T2.
    [
      'a success comes too late',
      'update',
      'update success at time 176',
      renamed('[176]', '[276]'),
      { T2: 9, 'T3 part 2': 10 },
    ],
    // The observer is field 2. Two nodes now also break the alternative join rule.
    [
      'a join is logged by the wrong node',
      'singlefailure',
      ' 2.0.0.0:0 [6] Node 3',
      renamed(' 2.', ' 5.'),
      { join: 10 },
    ],
    [
      'the failure is logged by the wrong node',
      'singlefailure',
      'Node failed',
      renamed(' 4.', ' 5.'),
      { completeness: 10, accuracy: 10 },
    ],
    // The course's graders match an operation's time anywhere in the line.
    [
      'an operation has its time in brackets only',
      'read',
      'at time: 175',
      renamed('at time: 175', 'at time:'),
      {},
    ],
  ])('%s in %s', (_, name, part, change, costs) => {
    expect(lossFor(name, part, change)).toEqual(costs);
  });
});

describe('an extra line costs the specified points and is reported with its line number', () => {
  test.each<[CourseName, string, Costs]>([
    ['singlefailure', ' 1.0.0.0:0 [130] Node 9.0.0.0:0 removed at time 130', { accuracy: 10 }],
    ['singlefailure', ' 1.0.0.0:0 [6] Node 11.0.0.0:0 joined at time 6', { join: 10 }],
    // Ten nodes log nine others each, so an eleventh observer does not matter.
    ['singlefailure', ' 11.0.0.0:0 [6] Node 3.0.0.0:0 joined at time 6', {}],
    ['singlefailure', ' 1.0.0.0:0 [300] Node 4.0.0.0:0 removed at time 300', {}],
    ['msgdropsinglefailure', ' 1.0.0.0:0 [130] Node 9.0.0.0:0 removed at time 130', {}],
    // 26 removals, of which 20 do not name node 3.
    ['multifailure', ' 1.0.0.0:0 [300] Node 3.0.0.0:0 removed at time 300', { accuracy: 8 }],
    ['multifailure', ' 1.0.0.0:0 [130] Node 9.0.0.0:0 removed at time 130', { accuracy: 10 }],
    // Of 26 removals, 20 do not name node 3, which logs this one, and 20 do not name node 4.
    ['multifailure', ' 3.0.0.0:0 [130] Node 4.0.0.0:0 removed at time 130', { accuracy: 6 }],
    // A line that the failed node logs contains its address, so it counts as naming that node.
    ['singlefailure', ' 4.0.0.0:0 [90] Node 9.0.0.0:0 removed at time 90', {}],
    [
      'create',
      ' 7.0.0.0:0 [101] server: create success at time 101, transID=1, key=ZqAAx, value=value0',
      { create: 3 },
    ],
    [
      'create',
      ' 9.0.0.0:0 [100] CREATE OPERATION KEY: ZqAAx VALUE: value0 at time: 100',
      { create: 3 },
    ],
    [
      'delete',
      ' 9.0.0.0:0 [150] DELETE OPERATION KEY: ZqABx VALUE: value1 at time: 150',
      { delete: 3 },
    ],
    [
      'delete',
      ' 7.0.0.0:0 [151] server: delete fail at time 151, transID=151, key=invalidKey',
      { 'delete invalid': 4 },
    ],
    [
      'read',
      ' 6.0.0.0:0 [176] server: read success at time 176, transID=102, key=ZqAAx, value=value0',
      { T2: 9 },
    ],
    [
      'read',
      ' 7.0.0.0:0 [226] server: read fail at time 226, transID=103, key=ZqAAx',
      { 'T3 part 1': 9 },
    ],
    [
      'update',
      ' 7.0.0.0:0 [286] server: update fail at time 286, transID=106, key=invalidKey, value=invalidValue',
      { T5: 3 },
    ],
    [
      'update',
      ' 7.0.0.0:0 [286] server: update success at time 286, transID=105, key=ZqAAx, value=newValue',
      { T4: 6 },
    ],
  ])('%s:%s', (name, extra, costs) => {
    const texts = REFERENCE_LOGS[name].lines.map(({ text }) => text);
    const grade = gradeText(name, [...texts, extra]);
    expect(lossOf(grade)).toEqual(costs);
    for (const { points, of, instead } of grade.rows) {
      if (points === of) continue;
      const shown = instead.first.map(({ text }) => text);
      const isShown = instead.count > instead.first.length || shown.includes(extra);
      expect({ shown, isShown }).toEqual({ shown, isShown: true });
      const known = instead.first.find(({ text }) => text === extra);
      if (known !== undefined) expect(known.line).toBe(FIRST_LINE + texts.length);
    }
  });
});

describe('the list of unexpected lines', () => {
  test('contains a line with the wrong name, result or time', () => {
    const cases: [CourseName, string, [string, string]][] = [
      ['singlefailure', ' 2.0.0.0:0 [6] Node 3', ['Node 3', 'Node 33']],
      ['singlefailure', 'removed', ['Node 4', 'Node 5']],
      ['multifailure', 'removed', ['Node 3', 'Node 9']],
      ['create', 'create success', ['success', 'fail']],
      ['create', 'create success', ['key=ZqAA', 'key=ZqZZ']],
      ['delete', 'delete success', ['key=ZqAB', 'key=ZqZZ']],
      ['delete', 'delete fail', ['fail', 'success']],
      ['read', 'read success at time 176', ['success', 'fail']],
      ['read', 'coordinator: read fail at time 235', ['fail', 'success']],
      ['update', 'update success at time 176', ['newValue', 'oldValue']],
    ];
    for (const [name, part, [from, to]] of cases) {
      const texts = spoiled(REFERENCE_LOGS[name], part, (text) => text.replace(from, to));
      // The changed join costs nothing by itself, so delete another join too.
      const index = texts.findIndex((text) => text.includes('5.0.0.0:0 [6] Node 6'));
      const lines =
        name === 'singlefailure' && part !== 'removed' ? texts.toSpliced(index, 1) : texts;
      const changed = lines.findIndex(
        (text) => !REFERENCE_LOGS[name].lines.some((line) => line.text === text),
      );
      const { rows } = gradeText(name, lines);
      const wrong = { text: lines[changed], line: FIRST_LINE + changed };
      for (const { points, of, instead } of rows) {
        if (points < of) expect(instead.first).toContainEqual(wrong);
      }
    }
  });

  test('omits lines that are allowed', () => {
    const insteadOf = (log: ReferenceLog, part: string, row: string) => {
      const texts = log.lines.map(({ text }) => text).filter((text) => !text.includes(part));
      return gradeText('read', texts).rows.find(({ test: name }) => name === row)?.instead.count;
    };
    // The one live replica may respond to a read that must fail. T4 and T5 share a time window.
    expect(insteadOf(MINIMAL_LOGS.read, 'coordinator: read fail at time 235', 'T3 part 1')).toBe(0);
    expect(insteadOf(MINIMAL_LOGS.read, 'success at time 287', 'T4')).toBe(0);
    expect(insteadOf(MINIMAL_LOGS.read, 'fail at time 287', 'T5')).toBe(0);
  });

  test('shows a repeated line once', () => {
    const texts = REFERENCE_LOGS.singlefailure.lines.map(({ text }) => text);
    const extra = ' 1.0.0.0:0 [6] Node 11.0.0.0:0 joined at time 6';
    expect(gradeText('singlefailure', [...texts, extra, extra]).rows[0]?.instead.count).toBe(1);
  });

  test('is empty if no points were lost', () => {
    for (const [, name, { lines }] of LOGS) {
      const { rows } = gradeText(
        name,
        lines.map(({ text }) => text),
      );
      for (const { missing, instead } of rows) expect(missing.count + instead.count).toBe(0);
    }
  });

  test('is limited to three lines and a count', () => {
    const texts = REFERENCE_LOGS.singlefailure.lines.map(({ text }) => text);
    const { rows } = gradeText(
      'singlefailure',
      texts.map((text) => text.replace(/Node 4(.*) removed/, 'Node 7$1 removed')),
    );
    const accuracy = rows.find(({ test: name }) => name === 'accuracy');
    expect(accuracy?.instead.count).toBe(9);
    expect(accuracy?.instead.first).toHaveLength(3);
    const completeness = rows.find(({ test: name }) => name === 'completeness');
    expect(completeness?.missing.count).toBe(9);
    expect(completeness?.missing.first).toHaveLength(3);
  });
});
