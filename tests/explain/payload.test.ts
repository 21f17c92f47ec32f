import { formatSource } from '../../src/explain/render/format-source';
import { decodePayload, excerpt, readable } from '../../src/explain/format/payload';

test('text stays text, and other bytes are hex', () => {
  expect(readable('caf\xc3\xa9\n')).toBe('café\n');
  expect(readable('\x00\x00\x00\x07{"a":1}\x1b\xff')).toBe('<00 00 00 07>{"a":1}<1b ff>');
});

test('masked WebSocket frames and chunked bodies are decoded', () => {
  // The example of RFC 6455, section 5.7.
  const hello = '\x81\x85\x37\xfa\x21\x3d\x7f\x9f\x4d\x51\x58';
  expect(decodePayload(hello + hello, undefined, 'websocket').body).toBe('Hello\nHello');
  const request = 'PUT /a?b=1 HTTP/1.1\r\nx: y\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n';
  expect(decodePayload(request, 'PUT /a', 'chunked')).toMatchObject({
    name: 'PUT /a?b=1',
    body: 'abc',
  });
});

test('an excerpt keeps what differs, and the values that it is asked for', () => {
  const json = (version: number) => JSON.stringify({ padding: 'x'.repeat(50), version });
  expect(excerpt(json(2), 30, json(1))).toBe('{version: 2, ...}');
  expect(excerpt(`${'x'.repeat(99)}new`, 20, `${'x'.repeat(99)}old`)).toMatch(/^\.\.\.x+new"$/);
  const list = JSON.stringify(['a', 'b', 'c', 'c', 'd'].map((id) => ({ id })));
  expect(excerpt(list, 12, '', ['c'])).toBe('[{id: "c"}, 4 more] (2 with c)');
});

test('any bytes give a short excerpt', () => {
  let seed = 1;
  const below = (bound: number) => (seed = (seed * 48271) % 2147483647) % bound;
  const parts = ['[', ']', '{"a":', '}', '"', ',', '1', '\r\n', 'ff', '\x7e', '\x7f', '\xff', '\0'];
  const inputs = Array.from({ length: 500 }, () =>
    Array.from({ length: below(40) }, () => parts[below(parts.length)]).join(''),
  );
  for (const bytes of [...inputs, `${'['.repeat(500)}${']'.repeat(500)}`])
    for (const framing of ['websocket', 'chunked', undefined] as const)
      expect(excerpt(decodePayload(bytes, undefined, framing).body, 40).length).toBeLessThan(120);
});

test('an index file is named with its directory', () => {
  expect(formatSource({ file: '/src/raft/index.ts', line: 61 })).toBe('raft/index.ts:61');
  expect(formatSource({ file: '/src/raft/log.ts', line: 61 })).toBe('log.ts:61');
});

test('an excerpt has only the first bytes of binary data', () => {
  expect(excerpt(readable('\x01'.repeat(40)), 52)).toBe('<01 01 01 01 ... 40 bytes>');
});
