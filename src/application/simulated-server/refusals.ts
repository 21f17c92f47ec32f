/**
 * Recognizes the replies with which ringsim refuses what Redis would do. A program that caught such
 * an error would skip the code under test, and pass.
 */

import type { LuaEngine } from '../../host/lua';
import { textOf } from '../../node/redis/protocol/byte-string';
import { error } from '../../node/redis/protocol/reply';
import type { Frame } from './resp-frames';

const IN_SCRIPT = ", in the script's call of ";
const REFUSAL = new RegExp(
  [
    ' is not supported: ',
    '[Uu]nknown (Redis |sub)?command',
    'only one key',
    'other than the watched one',
    'not in KEYS',
    'not allowed inside a transaction',
    'only database 0 exists',
    'scripting is disabled',
    IN_SCRIPT,
    'not allowed from script',
    'replication.atomic is off',
    'ERR (invalid key: (must|\\d+ bytes)|pattern too long|KEYS is limited|Script aborted without)',
    'the (script or )?transaction had no effect, because',
    '(bytes|request) exceeds the limit of \\d+ bytes',
    '(on one key, must not|the (transaction|replies|values)) exceeds? \\d+ bytes',
    'string exceeds maximum allowed size',
  ].join('|'),
);

/** From about this many seconds, an expiry time exceeds ringsim's limit of 2^53 ms. */
const EXPIRY_MAX = 9e12;

/**
 * Returns the refusal in a reply or in the results of a transaction, if any.
 * @param args the arguments of the request
 */
export function refusalIn({ type, value }: Frame, args: readonly string[]): string | undefined {
  if (typeof value === 'object') return value.map((item) => refusalIn(item, args)).find(Boolean);
  return type === '-' && isRefusal(value!, args) ? textOf(value!) : undefined;
}

function isRefusal(message: string, args: readonly string[]): boolean {
  if (REFUSAL.test(message)) return true;
  return message.includes('invalid expire time') && args.some((arg) => Number(arg) > EXPIRY_MAX);
}

/** Returns an engine whose scripts fail with their first refusal, even if `pcall` catches it. */
export function exposingRefusals(engine: LuaEngine): LuaEngine {
  return {
    check: (source) => engine.check(source),
    run(script, call) {
      let refusal: string | undefined;
      const result = engine.run(script, (argv, protocol) => {
        const reply = call(argv, protocol);
        if (reply.startsWith('-') && isRefusal(reply, argv))
          refusal ??= `${reply.slice(1, -2)}${IN_SCRIPT}${argv[0]!}`;
        return reply;
      });
      return refusal === undefined ? result : { reply: error(refusal), aborted: true };
    },
  };
}
