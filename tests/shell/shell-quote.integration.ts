import { spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { type Shell, quoteShellArg, withEnvironment } from '../../src/shell/shell-quote';
import { escapeControlCharacters } from '../../src/common/input-error';
import { scaledTrials } from '../support/trials';

const SHELLS: readonly Shell[] = ['posix', 'cmd', 'powershell'];

/** Strings of shell metacharacters, or of arbitrary characters. */
const anyWord = fc.oneof(
  fc
    .array(
      fc.constantFrom(
        ...'\'"%\\&|<>^() =~$`!*?[]{},;#@-+:/.a7\u2019é😀\t\u200b\u00ad'.match(/./gu)!,
      ),
      {
        maxLength: 12,
      },
    )
    .map((characters) => characters.join('')),
  // eslint-disable-next-line no-control-regex -- arguments cannot contain NUL, or line breaks in cmd
  fc.string({ unit: 'grapheme', maxLength: 12 }).filter((text) => !/[\u0000\r\n]/.test(text)),
);

/** Models cmd.exe: expands %NAME% variables, then removes carets outside quotes. */
function throughCmd(line: string): string {
  const variables: Readonly<Record<string, string>> = { PATH: 'expanded', a: 'expanded' };
  const replaced = line.replace(/%([^%:]+)(?::[^%]*)?%/g, (whole, name: string) => {
    return variables[name] ?? whole;
  });
  let passed = '';
  let isQuoted = false;
  for (let i = 0; i < replaced.length; i++) {
    const character = replaced[i]!;
    if (character === '"') isQuoted = !isQuoted;
    if (!isQuoted && '&|<>()'.includes(character)) throw new Error(`cmd acts on ${character}`);
    passed += !isQuoted && character === '^' ? (replaced[++i] ?? '') : character;
  }
  expect(isQuoted).toBe(false);
  return passed;
}

/** Splits a command line by the rules of the Microsoft C runtime. */
function windowsArguments(line: string): string[] {
  const found: string[] = [];
  for (let i = 0; i < line.length;) {
    if (line[i] === ' ') {
      i++;
      continue;
    }
    let word = '';
    for (let isQuoted = false; i < line.length && (isQuoted || line[i] !== ' ');) {
      const [slashes = ''] = /^\\*/.exec(line.slice(i)) ?? [];
      i += slashes.length;
      if (line[i] !== '"') {
        word += slashes || line[i++]!;
        continue;
      }
      i++;
      word += '\\'.repeat(slashes.length >> 1);
      if (slashes.length % 2 === 1) word += '"';
      else if (isQuoted && line[i] === '"') word += line[i++]!;
      else isQuoted = !isQuoted;
    }
    found.push(word);
  }
  return found;
}

test.each(SHELLS)('plain words are not quoted in %s', (shell) => {
  for (const word of ['7', '007', 'testcases/create.conf', './x.conf', 'a_b-c.d:e']) {
    expect(quoteShellArg(word, shell)).toBe(word);
  }
});

test.each([
  ['posix', '', "''"],
  ['posix', "it's 7", `'it'\\''s 7'`],
  ['posix', '~/x', `'~/x'`],
  ['posix', '=ls', `'=ls'`],
  ['cmd', '', '""'],
  ['cmd', "it's 7", `"it's 7"`],
  ['cmd', 'say "hi"', '"say ""hi"""'],
  ['cmd', 'C:\\my files\\', '"C:\\my files\\\\"'],
  ['cmd', '%PATH%', '^%"PATH"^%'],
  ['cmd', '100%', '"100"^%'],
  ['powershell', '', "''"],
  ['powershell', "it's 7", "'it''s 7'"],
  ['powershell', 'it’s 7', "'it’’s 7'"],
  ['powershell', '$HOME', "'$HOME'"],
  ['powershell', '-x', "'-x'"],
  ['posix', 'a\tb', `"$(printf 'a\\011b')"`],
  ['posix', '-\u200b 5%!', `"$(printf '\\055\\342\\200\\213 5%%\\041')"`],
  ['posix', 'two\nlines\n', `"$(printf 'two\\012lines')"$'\\n'`],
  ['powershell', "it's\u202e", "('it''s'+[char]0x202e+'')"],
  ['cmd', 'a\u202eb', '"a\\u202eb"'],
] as const)('%s quotes %j as %s', (shell, text, word) => {
  expect(quoteShellArg(text, shell)).toBe(word);
});

test('any arguments round-trip through a real POSIX shell', async () => {
  await fc.assert(
    fc.property(fc.array(anyWord, { minLength: 40, maxLength: 80 }), (words) => {
      const spelled = words.map((word) => quoteShellArg(word, 'posix')).join(' ');
      const command = `printf '%s\\0' ${spelled}`;
      const { stdout } = spawnSync('sh', ['-c', command], { encoding: 'utf8' });
      expect(stdout.split('\0').slice(0, -1)).toEqual(words);
    }),
    { seed: 1, numRuns: 10 },
  );
});

/** cmd.exe cannot quote control characters. */
const cmdWord = anyWord.filter((text) => escapeControlCharacters(text) === text);

test('any arguments round-trip through cmd.exe and the C runtime', async () => {
  await fc.assert(
    fc.property(fc.array(cmdWord, { maxLength: 6 }), (words) => {
      const spelled = words.map((word) => quoteShellArg(word, 'cmd')).join(' ');
      expect(windowsArguments(throughCmd(spelled))).toEqual(words);
    }),
    { seed: 2, numRuns: scaledTrials(3000) },
  );
});

test('any argument round-trips through a batch file such as npx.cmd', async () => {
  await fc.assert(
    fc.property(cmdWord, (word) => {
      // A batch file forwards its arguments without expanding variables again.
      const once = throughCmd(quoteShellArg(word, 'cmd'));
      const twice = throughCmd(once.replaceAll('%', '\ue000')).replaceAll('\ue000', '%');
      expect(windowsArguments(twice)).toEqual([word]);
    }),
    { seed: 3, numRuns: scaledTrials(3000) },
  );
});

/** Evaluates a PowerShell string literal, or a concatenation of literals and [char] codes. */
function throughPowershell(spelled: string): string {
  const term = /'(?:[^'\u2018-\u201b]|['\u2018-\u201b]{2})*'|\[char\]0x[0-9a-f]+/g;
  const terms = spelled.match(term) ?? [];
  expect([terms.join('+'), `(${terms.join('+')})`]).toContain(spelled);
  const read = terms.map((each) =>
    each.startsWith('[')
      ? String.fromCharCode(Number(each.slice('[char]'.length)))
      : each.slice(1, -1).replace(/(['\u2018-\u201b])./g, '$1'),
  );
  return read.join('');
}

test('any argument round-trips through PowerShell', async () => {
  await fc.assert(
    fc.property(anyWord, (word) => {
      const spelled = quoteShellArg(word, 'powershell');
      if (spelled === word) expect(word).toMatch(/^[\w./\\:][\w./\\:@+=-]*$/);
      else expect(throughPowershell(spelled)).toBe(word);
    }),
    { seed: 4, numRuns: scaledTrials(3000) },
  );
});

describe('withEnvironment', () => {
  test.each([
    ['posix', '7', 'RINGSIM_SEED=7 npx jest x'],
    ['cmd', '7', 'set "RINGSIM_SEED=7" && npx jest x'],
    ['powershell', '7', "$env:RINGSIM_SEED='7'; npx jest x"],
    ['posix', "it's", `RINGSIM_SEED='it'\\''s' npx jest x`],
    ['cmd', 'a & b', 'set "RINGSIM_SEED=a & b" && npx jest x'],
    ['cmd', '100% "a" & b', 'set RINGSIM_SEED=100^% ^"a^" ^& b&& npx jest x'],
    ['powershell', "it's", "$env:RINGSIM_SEED='it''s'; npx jest x"],
  ] as const)('sets a variable in %s to %j', (shell, value, command) => {
    expect(withEnvironment({ RINGSIM_SEED: value }, 'npx jest x', shell)).toBe(command);
  });

  test('accepts any number of variables', () => {
    const two = { A: '1', B: '2' };
    expect(withEnvironment(two, 'x', 'posix')).toBe('A=1 B=2 x');
    expect(withEnvironment(two, 'x', 'cmd')).toBe('set "A=1" && set "B=2" && x');
    expect(withEnvironment(two, 'x', 'powershell')).toBe("$env:A='1'; $env:B='2'; x");
    expect(withEnvironment({}, 'x', 'cmd')).toBe('x');
  });

  test('passes any value to the command in a real shell', async () => {
    await fc.assert(
      fc.property(anyWord, (value) => {
        const command = withEnvironment({ GIVEN: value }, 'printenv GIVEN', 'posix');
        const { stdout } = spawnSync('sh', ['-c', command], { encoding: 'utf8' });
        expect(stdout).toBe(`${value}\n`);
      }),
      { seed: 5, numRuns: 30 },
    );
  });
});
