import { formatCsv } from '../../../src/cli/terminal/csv';

const PIECES = [
  ...Array.from('\'"=-@;, \n\t\\a\uff1d\u202e'),
  'u000a',
  'u005C',
  '\ud83d',
  '\ude00',
];

/** Returns the cell that a CSV parser reads from a file with this one text. */
function cellOf(text: string): string {
  const line = Buffer.from(formatCsv([[text]])).toString();
  const [, quoted, plain] = /^(?:"((?:[^"]|"")*)"|([^",\r\n]*))\r\n$/.exec(line)!;
  return plain ?? quoted!.replaceAll('""', '"');
}

/** Follows "CSV" in docs/reference/results.md. */
function decode(cell: string): string {
  return cell
    .replace(/^'/, '')
    .replace(/\\u([\da-f]{4})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));
}

test('every text can be decoded, and none is a formula or has a control character', () => {
  const longer = (texts: string[]) => ['', ...texts.flatMap((a) => PIECES.map((b) => a + b))];
  const wrong = longer(longer(longer(['']))).filter((text) => {
    const cell = cellOf(text);
    return decode(cell) !== text || /(^|;)[\s"]*[=+\-@\uff1d]|\p{Cc}/u.test(cell);
  });
  expect(wrong).toEqual([]);
});

test('numbers and ordinary text stay as they are', () => {
  expect(formatCsv([[-5, 'C:\\users\\ann', "o'clock", '-5', "'-5"]])).toBe(
    "-5,C:\\users\\ann,o'clock,'-5,''-5\r\n",
  );
});
