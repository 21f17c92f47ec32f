import '../../support/set-cli-name';
import { spawnSync } from 'node:child_process';
import { wrapTerminalLine } from '../../../src/cli/terminal/word-wrap';
import { quoteShellArg } from '../../../src/shell/shell-quote';

const width = (text: string) => text.length;

test.each([
  ['a line that fits', 'four words are here', ['four words are here']],
  ['words', 'one two three four five six', ['one two three four', '  five six']],
  [
    'a labeled value',
    'ops ok   1 of 4 came to an end',
    ['ops ok   1 of 4 came', '         to an end'],
  ],
  [
    'a word that is too long',
    'see /a/path/that/has/no/end of it',
    ['see', '  /a/path/that/has/no/end', '  of it'],
  ],
  [
    'a command',
    'It failed. Replay: ./Application run x.conf --seed 7',
    ['It failed. Replay:', '  ./Application \\', '    run x.conf \\', '    --seed 7'],
  ],
  [
    'a labeled command',
    'replay   ./Application run x.conf',
    ['replay   ./Application \\', '           run \\', '           x.conf'],
  ],
])('wraps %s', (_, line, lines) => {
  expect(wrapTerminalLine(line, 20, width)).toEqual(lines);
});

test('a shell parses a wrapped command into the original arguments', () => {
  const words = ['run', "it's", 'a  b', '7\u200b x', 'C:\\x', '"$HOME"', '--seed=-1 2'];
  const command = `./Application ${words.map((word) => quoteShellArg(word, 'posix')).join(' ')}`;
  const lines = wrapTerminalLine(`Replay: ${command}`, 20, width);
  expect(lines.length).toBeGreaterThan(words.length);
  const print = lines.slice(1).join('\n').replace('./Application', "printf '%s\\n'");
  expect(spawnSync('sh', ['-c', print], { encoding: 'utf8' }).stdout).toBe(`${words.join('\n')}\n`);
});

test('a command is not split if it fits on one line', () => {
  const line = 'Two of the five runs had timed out. Replay: ./Application run x.conf';
  expect(wrapTerminalLine(line, 50, width)).toEqual([
    'Two of the five runs had timed out. Replay:',
    '  ./Application run x.conf',
  ]);
  expect(wrapTerminalLine(line, 68, width)).toEqual([line]);
});
