import { Readable, Writable } from 'node:stream';
import { confirm } from '../../../src/cli/terminal/confirm';
import { InputError } from '../../../src/common/input-error';

afterEach(() => jest.restoreAllMocks());

test.each([
  ['--yes', true, { yes: true, typed: '', stdin: false, stdout: false }],
  ['a typed yes', true, { yes: false, typed: 'yes\n', stdin: true, stdout: true }],
  ['another answer', false, { yes: false, typed: 'y\nyes\n', stdin: true, stdout: true }],
  ['the end of input', false, { yes: false, typed: '', stdin: true, stdout: true }],
  ['a piped yes', false, { yes: false, typed: 'yes\n', stdin: false, stdout: true }],
  ['yes to a hidden warning', false, { yes: false, typed: 'yes\n', stdin: true, stdout: false }],
])('%s confirms: %s', async (_, isConfirmed, { yes, typed, stdin, stdout }) => {
  let printed = '';
  const output = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      printed += chunk.toString();
      done();
    },
  });
  const input = Object.assign(Readable.from([typed]), { isTTY: stdin });
  jest.spyOn(process, 'stdin', 'get').mockReturnValue(input as never);
  jest
    .spyOn(process, 'stdout', 'get')
    .mockReturnValue(Object.assign(output, { isTTY: stdout }) as never);
  const error = await confirm(['Writes may be lost.'], yes).catch((thrown: unknown) => thrown);
  expect(error).toEqual(isConfirmed ? undefined : expect.any(InputError));
  expect(printed).toMatch(/^Writes may be lost\.\n/);
});
