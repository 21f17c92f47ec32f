import { formatTable } from '../../../src/cli/terminal/table';

test('column widths use the display width of the cells', () => {
  const columns = [
    { head: 'key', align: 'left' },
    { head: 'count', align: 'right' },
    { head: 'of', align: 'left' },
  ] as const;
  const rows = [
    ['古い', 7, 'a'],
    ['\u001b[32mgreen\u001b[39m', 1234567, ''],
    ['', '-', 'e\u0301 last'],
  ];
  expect(formatTable(columns, rows).split('\n')).toEqual([
    'key      count  of',
    '古い         7  a',
    '\u001b[32mgreen\u001b[39m  1234567',
    '             -  e\u0301 last',
  ]);
});

test('a table that is too wide wraps its headers first, then its widest column', () => {
  const columns = [
    { head: 'measure', align: 'left' },
    { head: 'cluster.membership.remove', align: 'right' },
  ] as const;
  const rows = [['false suspicions', 10]];
  expect(formatTable(columns, rows, 30).split('\n')).toEqual([
    'measure               cluster.',
    '                   membership.',
    '                        remove',
    'false suspicions            10',
  ]);
  expect(formatTable(columns, rows, 21).split('\n')).toEqual([
    'measure      cluster.',
    '              members',
    '                 hip.',
    '               remove',
    'false              10',
    'suspicions',
  ]);
});

test('a table without rows has only the header', () => {
  expect(formatTable([{ head: 'key', align: 'left' }], [])).toBe('key');
});

test('a word is broken only if wrapping between words is not enough', () => {
  const columns = ['scenario', 'note'].map((head) => ({ head, align: 'left' as const }));
  const rows = [['msgdropsinglefailure or read', 'no graded log for create']];
  expect(formatTable(columns, rows, 32).split('\n').slice(1)).toEqual([
    'msgdropsinglefailure  no graded',
    'or read               log for',
    '                      create',
  ]);
});
