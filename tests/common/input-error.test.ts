import { InputError } from '../../src/common/input-error';

test('the message gives the location, then the problem', () => {
  const error = new InputError('a.conf:3:7', 'cannot be 0');
  expect(error).toBeInstanceOf(Error);
  expect(error.name).toBe('InputError');
  expect(error.message).toBe('a.conf:3:7: cannot be 0');
});

test('escapes control characters, line separators and bidirectional overrides', () => {
  const { message } = new InputError('a\nb\u001b[2J', 'c\u2028d\u202ee\u009bf');
  expect(message).toBe('a\\u000ab\\u001b[2J: c\\u2028d\\u202ee\\u009bf');
});
