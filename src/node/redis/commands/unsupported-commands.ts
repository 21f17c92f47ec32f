/** The Redis commands that this server does not support, with the reason for each. */

const MULTI_KEY_ATOMICITY =
  'keys are stored on different replicas, so multi-key operations cannot be atomic';
const ONLY_STRINGS = 'only string values are stored, not lists, hashes, sets or streams';
const CHANNELS = 'this server does not implement Pub/Sub';
const ADMINISTRATION = 'Redis administration commands do not apply to this server';

/** Lowercase command names, grouped by reason. A subcommand is written `command|subcommand`. */
const UNSUPPORTED: readonly (readonly [string, string])[] = [
  [MULTI_KEY_ATOMICITY, 'copy msetex msetnx rename renamenx'],
  ['only database 0 exists', 'move swapdb'],
  ['use DEL, or DELIFEQ to compare the value first', 'delex'],
  [
    'this server does not implement bitmaps; use GETRANGE and SETRANGE to access bytes',
    'bitcount bitfield bitfield_ro bitop bitpos getbit setbit',
  ],
  ['this server does not implement HyperLogLog', 'pfadd pfcount pfdebug pfmerge pfselftest'],
  ['this server does not use the serialization format of Redis; use GET and SET', 'dump restore'],
  ['send the Lua code with EVAL instead', 'fcall fcall_ro function'],
  [
    'scripts cannot be debugged, and one that runs too long stops by itself',
    'script|debug script|kill',
  ],
  [
    ONLY_STRINGS,
    'blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin geoadd geodist geohash geopos georadius ' +
      'georadius_ro georadiusbymember georadiusbymember_ro geosearch geosearchstore hdel hexists hexpire hget hgetall ' +
      'hincrby hincrbyfloat hkeys hlen hmget hmset hpexpire hpttl hrandfield hscan hset hsetnx hstrlen httl hvals ' +
      'lindex linsert llen lmove lmpop lpop lpos lpush lpushx lrange lrem lset ltrim rpop rpoplpush rpush ' +
      'rpushx sadd scard sdiff sdiffstore sinter sintercard sinterstore sismember smembers smismember smove sort ' +
      'sort_ro spop srandmember srem sscan sunion sunionstore xack xadd xautoclaim xclaim xdel xgroup xinfo xlen ' +
      'xpending xrange xread xreadgroup xrevrange xsetid xtrim zadd zcard zcount zdiff zdiffstore zincrby zinter ' +
      'zintercard zinterstore zlexcount zmpop zmscore zpopmax zpopmin zrandmember zrange zrangebylex zrangebyscore ' +
      'zrangestore zrank zrem zremrangebylex zremrangebyrank zremrangebyscore zrevrange zrevrangebylex ' +
      'zrevrangebyscore zrevrank zscan zscore zunion zunionstore hexpireat hexpiretime hgetdel ' +
      'hgetex hpersist hpexpireat hpexpiretime hsetex xackdel xdelex',
  ],
  [
    CHANNELS,
    'psubscribe publish pubsub punsubscribe spublish ssubscribe subscribe sunsubscribe unsubscribe',
  ],
  [
    ADMINISTRATION,
    'acl bgrewriteaof bgsave cluster debug failover lastsave latency memory migrate module monitor psync replicaof ' +
      'role save shutdown slaveof slowlog sync wait waitaof replconf client|kill client|pause client|unblock ' +
      'client|unpause config|resetstat config|rewrite config|set',
  ],
  ['use GET to read the whole value', 'digest lcs'],
  ['use GETRANGE', 'substr'],
  ['access times and encodings are not tracked; use EXISTS or STRLEN', 'object'],
  ['this server cannot select a random key; use SCAN', 'randomkey'],
  [
    'any node can serve any key; configure the client for standalone mode instead of cluster mode',
    'asking readonly readwrite restore-asking',
  ],
  [
    'client-side caching is not supported',
    'client|caching client|getredir client|tracking client|trackinginfo',
  ],
  ['replies cannot be disabled, because clients need them to detect failed writes', 'client|reply'],
  [
    'use COMMAND INFO or COMMAND DOCS',
    'client|help command|getkeys command|getkeysandflags command|help command|list config|help script|help',
  ],
  ['INFO shows the version', 'lolwut'],
];

const REASONS = new Map(
  UNSUPPORTED.flatMap(([reason, names]) => names.split(' ').map((name) => [name, reason] as const)),
);

/** Returns the error for an unsupported Redis command, or undefined if the name is not listed. */
export function unsupportedCommandError(name: string): string | undefined {
  const reason = REASONS.get(name);
  return reason === undefined
    ? undefined
    : `ERR ${name.replace('|', ' ').toUpperCase()} is not supported: ${reason}`;
}

const UNSUPPORTED_OPTIONS = ['ifne', 'ifdeq', 'ifdne'];

/** Returns the error for an unsupported SET option, or undefined for any other option. */
export function unsupportedOptionError(option: string): string | undefined {
  if (!UNSUPPORTED_OPTIONS.includes(option)) return undefined;
  return `ERR SET with ${option.toUpperCase()} is not supported: the available conditions are NX, XX and IFEQ`;
}
