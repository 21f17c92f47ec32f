import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { InMemoryStore } from '../../../support/in-memory-store';
import { exchange, request, withServer } from '../../../support/resp-servers';
import { FailingStore } from '../../../support/stub-stores';

/** Sends inline commands on one connection and returns the replies. */
async function answers(lines: readonly string[], store = new InMemoryStore()): Promise<string> {
  let text = '';
  const ask = async (port: number) => {
    text = await exchange(port, lines.map((line) => `${line}\r\n`).join(''));
  };
  await withServer(store, ask, { multiKeyTransactions: true });
  return text;
}

describe('replies match Redis', () => {
  test.each<[string[], string]>([
    [
      ['PING', 'PING hi', 'PING a b'],
      "+PONG $2 hi -ERR wrong number of arguments for 'ping' command",
    ],
    [['ECHO hi', 'ECHO'], "$2 hi -ERR wrong number of arguments for 'echo' command"],
    [['SET a 1', 'GET a', 'GET b', 'STRLEN a', 'STRLEN b'], '+OK $1 1 $-1 :1 :0'],
    [['set a 1 ex 100', 'TTL a', 'SET a 1', 'TTL a', 'TTL b'], '+OK :100 +OK :-1 :-2'],
    [['SETEX a 100 x', 'TTL a', 'PSETEX a 200000 y', 'TTL a', 'GET a'], '+OK :100 +OK :200 $1 y'],
    [
      ['SET a 1 PX 4102444800000', 'SET a 1 EXAT 4102444800', 'EXPIRETIME a', 'EXPIRETIME b'],
      '+OK +OK :4102444800 :-2',
    ],
    [['SET a 1 PXAT 4102444800000', 'PEXPIRETIME a', 'PTTL b'], '+OK :4102444800000 :-2'],
    [['SET a 1', 'SET a 2 EXAT 1', 'GET a'], '+OK +OK $-1'],
    [['SET a 1 EX 0'], "-ERR invalid expire time in 'set' command"],
    [['SET a 1 PX 9007199254740991'], "-ERR invalid expire time in 'set' command"],
    [['SET a 1 EX 9223372036854775807'], "-ERR invalid expire time in 'set' command"],
    [['PSETEX a -9223372036854775808 x'], "-ERR invalid expire time in 'psetex' command"],
    [['SET a 1 EX 9223372036854775808'], '-ERR value is not an integer or out of range'],
    [['SCAN 4294967295', 'SCAN 4294967296'], '*2 $1 0 *0 -ERR invalid cursor'],
    [['SETEX a -1 x'], "-ERR invalid expire time in 'setex' command"],
    [
      ['SET a 1', 'SET b 2 PXAT 9007199254740991', 'GETRECORD a', 'GETRECORD b', 'GETRECORD c'],
      '+OK +OK *2 $1 1 :-1 *2 $1 2 :9007199254740991 $-1',
    ],
    [['SET a 1 EX x'], '-ERR value is not an integer or out of range'],
    [['SET a 1 EX', 'SET a 1 EX 1 PX 1', 'SET a 1 FOO 1'], '-ERR syntax error '.repeat(3).trim()],
    [
      ['MSET a 1 b 2', 'MGET a c b', 'MSET a'],
      "+OK *3 $1 1 $-1 $1 2 -ERR wrong number of arguments for 'mset' command",
    ],
    [['MSET a 1 b'], "-ERR wrong number of arguments for 'mset' command"],
    [['MSET a 1 b 2', 'EXISTS a b a c', 'DEL a c a', 'UNLINK b', 'DBSIZE'], '+OK :3 :1 :1 :0'],
    [
      ['SET a 1 NX', 'SET a 2 NX GET', 'INCRBY a 9223372036854775806', 'INCR a', 'GETDEL a'],
      '+OK $1 1 :9223372036854775807 -ERR increment or decrement would overflow $19 9223372036854775807',
    ],
    [
      ['SET a 1', 'EXPIRE a 100', 'APPEND a 2', 'SET a 3 KEEPTTL', 'TTL a', 'PERSIST a', 'TTL a'],
      '+OK :1 :2 +OK :100 :1 :-1',
    ],
    [
      ['SET a 1 IFEQ ""', 'SET a 1', 'SET a 2 IFEQ 0', 'SET a 2 IFEQ 1', 'SET a 3 IFEQ 1 GET'],
      '$-1 +OK $-1 +OK $1 2',
    ],
    [
      ['SET a 1 IFEQ', 'SET a 1 IFEQ 1 NX', 'SET a 1 XX IFEQ 1', 'SET a 1 IFEQ 1 IFEQ 1'],
      '-ERR syntax error '.repeat(4).trim(),
    ],
    [['SET a 1', 'DELIFEQ a 2', 'DELIFEQ a 1', 'DELIFEQ a 1'], '+OK :0 :1 :0'],
    [
      ['SETRANGE a 1048575 x', 'APPEND a y', 'STRLEN a'],
      ':1048576 -ERR string exceeds maximum allowed size (proto-max-bulk-len) :1048576',
    ],
    [['MSET a1 x b x', 'KEYS a*', 'FLUSHDB', 'SET c x', 'KEYS *'], '+OK *1 $2 a1 +OK +OK *1 $1 c'],
    [['SET a 1', 'TYPE a', 'TYPE b'], '+OK +string +none'],
    [
      ['MSET a1 x a2 x b1 x', 'SCAN 0', 'SCAN 0 MATCH a* COUNT 100', 'SCAN 0 COUNT 2 TYPE string'],
      '+OK *2 $1 0 *3 $2 a1 $2 a2 $2 b1 *2 $1 0 *2 $2 a1 $2 a2 *2 $1 2 *2 $2 a1 $2 a2',
    ],
    [['SET a 1', 'SCAN 0 TYPE hash'], '+OK *2 $1 0 *0'],
    [
      ['SCAN x', 'SCAN 0 COUNT 0', 'SCAN 0 MATCH'],
      '-ERR invalid cursor -ERR syntax error -ERR syntax error',
    ],
    [['SELECT 0', 'SELECT 1'], '+OK -ERR DB index is out of range'],
    [
      [
        'CLIENT ID',
        'CLIENT GETNAME',
        'CLIENT SETNAME me',
        'CLIENT GETNAME',
        'RESET',
        'CLIENT GETNAME',
      ],
      ':1 $-1 +OK $2 me +RESET $-1',
    ],
    [
      [
        'CLIENT SETINFO LIB-NAME x',
        'CLIENT NO-EVICT ON',
        'CLIENT NO-TOUCH off',
        'CLIENT NO-EVICT x',
      ],
      '+OK +OK +OK -ERR syntax error',
    ],
    [
      ['CLIENT FOO', 'CLIENT ID x'],
      "-ERR unknown subcommand 'foo' of CLIENT -ERR wrong number of arguments for 'client|id' command",
    ],
    [
      ['CLIENT SETNAME "a b"'],
      '-ERR Client names cannot contain spaces, newlines or special characters.',
    ],
    [['CONFIG GET max*', 'CONFIG GET x'], '*2 $10 maxclients $5 10000 *0'],
    [['CONFIG FOO a b'], "-ERR unknown subcommand 'foo' of CONFIG"],
    [['HELLO 4', 'HELLO x'], '-NOPROTO unsupported protocol version '.repeat(2).trim()],
    [
      ['HELLO 3 SETNAME me', 'CLIENT GETNAME', 'GET b'],
      '%7 $6 server $5 redis $7 version $5 7.2.0 $5 proto :3 $2 id :1 $4 mode $10 standalone $4 role $6 master $7 modules *0 $2 me _',
    ],
    [['HELLO 3 FOO'], "-ERR Syntax error in HELLO option 'foo'"],
    [
      ['COMMAND INFO get mset x', 'COMMAND DOCS get'],
      '*3 *10 $3 get :2 *1 +readonly :1 :1 :1 *0 *0 *0 *0 *10 $4 mset :-3 *1 +write :1 :-1 :2 *0 *0 *0 *0 $-1 ' +
        '*2 $3 get *4 $7 summary $27 Returns the value of a key. $5 group $6 string',
    ],
    [['QUIT', 'PING'], '+OK'],
    [
      ['foo bar "b z"', 'foo'],
      "-ERR unknown command 'foo', with args beginning with: 'bar' 'b z'  -ERR unknown command 'foo', with args beginning with: ",
    ],
  ])('%j', async (lines, expected) => {
    expect((await answers(lines)).replaceAll('\r\n', ' ').slice(0, -1)).toBe(expected);
  });

  test('INFO returns the requested server and store sections', async () => {
    expect(await answers(['INFO replication store'])).toBe(
      '$47\r\n# Replication\r\nrole:master\r\n\r\n# Store\r\nkeys:0\r\n\r\n',
    );
    expect(await answers(['PING', 'INFO'])).toMatch(
      /\nloading:0\r.*\ntotal_commands_processed:2\r/s,
    );
  });

  test('TIME and CLIENT INFO', async () => {
    const text = await answers(['TIME', 'HELLO 3', 'CLIENT INFO']);
    expect(text).toMatch(
      /^\*2\r\n\$10\r\n\d{10}\r\n\$\d\r\n\d+000\r\n|^\*2\r\n\$10\r\n\d{10}\r\n\$1\r\n0\r\n/,
    );
    expect(text).toMatch(
      /=\d+\r\ntxt:id=1 addr=127\.0\.0\.1:\d+ .* resp=3 lib-name= lib-ver=\n\r\n$/,
    );
  });
});

describe('unsupported commands are rejected without side effects', () => {
  test('SET with a condition that only Redis 8 has', async () => {
    expect(await answers(['SET a 1 IFNE 2', 'GET a'])).toBe(
      '-ERR SET with IFNE is not supported: the available conditions are NX, XX and IFEQ\r\n$-1\r\n',
    );
  });

  test('other commands, each with a reason', async () => {
    const lines = [
      'FCALL x 0',
      'LPUSH a b',
      'SUBSCRIBE a',
      'SAVE',
      'SCRIPT KILL',
      'CLIENT REPLY OFF',
    ];
    const replies = (await answers(lines)).trimEnd().split('\r\n');
    expect(replies.map((reply) => /^-ERR (.*) is not supported: ./.exec(reply)?.[1])).toEqual([
      'FCALL',
      'LPUSH',
      'SUBSCRIBE',
      'SAVE',
      'SCRIPT KILL',
      'CLIENT REPLY',
    ]);
  });
});

describe('keys and values', () => {
  test('values are binary-safe', async () => {
    const bytes = Buffer.from(Array.from({ length: 256 }, (_, i) => i));
    await withServer(new InMemoryStore(), async (port) => {
      const text = await exchange(
        port,
        Buffer.concat([request('SET', 'é', bytes), request('GET', 'é')]),
      );
      expect(text).toBe(`+OK\r\n$256\r\n${bytes.toString('latin1')}\r\n`);
      expect(await exchange(port, 'SCAN 0 MATCH \xc3\xa9\r\n')).toBe('*2\r\n$1\r\n0\r\n*0\r\n');
      expect(await exchange(port, 'SCAN 0 MATCH é\r\n')).toBe(
        '*2\r\n$1\r\n0\r\n*1\r\n$2\r\n\xc3\xa9\r\n',
      );
    });
  });

  test.each<[string, Buffer, string]>([
    ['empty', Buffer.alloc(0), 'must not be empty'],
    ['long', Buffer.alloc(1025, 'x'), '1025 bytes exceeds the limit of 1024'],
    ['leading NUL', Buffer.from('\0a'), 'must not start with a NUL byte'],
    ['invalid UTF-8', Buffer.from([0x61, 0xff]), 'must be valid UTF-8'],
  ])('rejects an invalid key: %s', async (_, key, cause) => {
    const store = new InMemoryStore();
    await withServer(store, async (port) => {
      const refused = `-ERR invalid key: ${cause}\r\n`;
      expect(await exchange(port, request('GET', key))).toBe(refused);
      expect(await exchange(port, request('MSET', 'good', '1', key, '2'))).toBe(refused);
    });
    // MSET did not write the valid key either.
    expect(store.info()).toEqual({ Store: { keys: 0 } });
  });

  test('rejects an MGET whose reply would be too large', async () => {
    await withServer(new InMemoryStore(), async (port) => {
      const value = request('SET', 'a', 'x'.repeat(1_048_576));
      const values = request('MGET', ...Array.from({ length: 65 }, () => 'a'));
      expect(await exchange(port, Buffer.concat([value, values]))).toBe(
        '+OK\r\n-UNAVAILABLE the value could not be read: the values exceed 67108864 bytes in total; ' +
          'request fewer keys at a time\r\n',
      );
    });
  });

  test('accepts a key of the maximum length', async () => {
    await withServer(new InMemoryStore(), async (port) => {
      expect(await exchange(port, request('SET', 'x'.repeat(1024), '1'))).toBe('+OK\r\n');
    });
  });
});

describe('errors say whether a write took effect', () => {
  test.each([
    ['SET failed 1', 'UNAVAILABLE the write failed and had no effect: no quorum'],
    ['SET unknown 1', 'UNKNOWN the write may or may not have taken effect: no quorum'],
    ['DEL unknown', 'UNKNOWN the write may or may not have taken effect: no quorum'],
    ['INCR failed', 'UNAVAILABLE the write failed and had no effect: no quorum'],
    ['GETDEL unknown', 'UNKNOWN the write may or may not have taken effect: no quorum'],
    ['GET unknown', 'UNAVAILABLE the value could not be read: no quorum'],
    ['MGET a unknown', 'UNAVAILABLE the value could not be read: no quorum'],
    ['EXISTS a failed', 'UNAVAILABLE the value could not be read: no quorum'],
    ['TTL failed', 'UNAVAILABLE the value could not be read: no quorum'],
    [
      'DEL a unknown1 b failed1 unknown2',
      'UNKNOWN the write may or may not have taken effect for "unknown1" "unknown2"; these keys were not changed: "failed1"; ' +
        'the write succeeded for all other keys. Cause: no quorum',
    ],
    [
      'MSET a 1 failed1 2',
      'PARTIAL these keys were not changed: "failed1"; the write succeeded for all other keys. Cause: no quorum',
    ],
    [
      'MSET failed1 1 failed2 2',
      'UNAVAILABLE these keys were not changed: "failed1" "failed2". Cause: no quorum',
    ],
  ])('%s', async (line, expected) => {
    expect(await answers([line], new FailingStore())).toBe(`-${expected}\r\n`);
  });
});

test('no Redis command is reported as unknown', async () => {
  // The output of COMMAND LIST in Redis 7.0.
  const names = readFileSync(join(__dirname, 'redis-commands.txt'), 'utf8').trim().split(/\s/);
  const lines = names
    .filter((name) => name !== 'quit')
    .flatMap((name) => [name.replace('|', ' '), 'RESET']);
  const text = await answers(lines);
  expect(text.match(/ERR unknown.*/g)).toBeNull();
  expect(text).toContain('-ERR ZUNIONSTORE is not supported');
});

test.each([
  ['SELECT 1', 'SELECT 0'],
  ['SELECT x', 'RESET'],
])('after %s, key commands fail until %s', async (select, recover) => {
  const lines = [select, 'SET a 1', 'GET a', 'SCAN 0', 'FLUSHDB', 'PING', recover, 'GET a'];
  expect(await answers(lines)).toMatch(
    /^-ERR .*\r\n(-ERR the last SELECT failed.*\r\n){4}\+PONG\r\n\+\w+\r\n\$-1\r\n$/,
  );
});
