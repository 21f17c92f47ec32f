/** The `workload` section of a scenario file. */

import { formatInterval } from '../../../common/quantities';
import type { ClientsOptions } from '../../sections/clients';
import type { Scenario } from '../../model/scenario';
import { COURSE_TESTS, type Script } from '../../sections/workload';
import { omitUndefined, mapDefined } from '../../../common/omit-undefined';
import { type BuildContext, STORE_HINT, STORE_PATH } from '../core/build-context';
import type { Path } from '../core/tree';
import type { ValueKind } from '../core/value-kind';
import {
  count,
  duration,
  end,
  flag,
  interval,
  mean,
  moment,
  share,
  size,
  text,
  word,
} from '../core/scalar-kinds';
import { list, map, withShorthand } from '../core/container-kinds';
import { cache } from './cache';
import { announcements, operations } from './operations';
import { CLIENTS_MAX } from '../../../host/base/address';

const KEYS = 20;
const KEYS_MAX = 1_000_000;
/** Leaves room for the script or transaction around a value, within the store's limit of 1 MiB. */
const VALUE_BYTES_MAX = 1_000_000;
const RETRIES_MAX = 20;
/** Default start time of clients, late enough for membership to converge. */
const FROM = '5s';
/** Rounding tolerance when checking that shares add up to 1. */
const TOLERANCE = 1e-9;

const keys = withShorthand(
  count('Number of keys, chosen uniformly.', { min: 1, max: KEYS_MAX }),
  'count',
  map(
    'Keys that clients use.',
    { count: count('Number of keys, named k1, k2 and so on.', { min: 1, max: KEYS_MAX }) },
    {
      distribution: word(
        'How clients choose keys. `zipf` favors low numbers. `sequential` scans the keys repeatedly, and `shuffled` does so in a fixed random order.',
        ['uniform', 'zipf', 'sequential', 'shuffled'],
        {
          default: 'uniform',
        },
      ),
      preload: flag(
        'Whether every key is on its replicas before the clients start, with no TTL and the value `0`, padded to `valueSize`. Otherwise the first operation on a key creates it, whatever `mix` says.',
        { implicitDefault: 'if `realistic`, depends on `mix`' },
      ),
    },
    { builderDefault: KEYS },
  ),
);

const valueSize = withShorthand(
  size('Size of every value.', { max: VALUE_BYTES_MAX }),
  'min',
  map(
    'Size of the values that `clients` write and that are preloaded. With `min` and `max`, each value gets a random size between them.',
    { min: size('Smallest size.', { max: VALUE_BYTES_MAX, field: 'minBytes' }) },
    {
      max: size('Largest size.', {
        max: VALUE_BYTES_MAX,
        implicitDefault: '`min`',
        field: 'maxBytes',
      }),
    },
    { implicitDefault: 'a few bytes' },
  ),
);

const commandShare = (description: string) =>
  share(`${description} Needs \`preset: production\`.`, {
    implicitDefault: '0%',
  });

const shares = map(
  "Shares of the operations, adding up to 100%. All but `read`, `update`, `delete` and `put` need `replication.atomic`. With vector clocks, writes carry the context of the client's last read of the key.",
  {},
  {
    read: share('Share of this operation.', { default: '0%' }),
    update: share('Share of this operation.', { default: '0%' }),
    delete: share('Share of this operation.', { default: '0%' }),
    put: share('Share of this operation.', { implicitDefault: '0%' }),
    setIfAbsent: share('Share of this operation.', {
      implicitDefault: '0%',
    }),
    compareAndSet: share(
      'Share of atomic updates that expect the last value that the client saw.',
      { implicitDefault: '0%' },
    ),
    increment: share(
      'Share of atomic increments by 1. With increments, all written values are integers.',
      { implicitDefault: '0%' },
    ),
    expire: commandShare('Share of EXPIRE and EXPIREAT commands, with or without a condition.'),
    persist: commandShare('Share of PERSIST commands.'),
    change: commandShare(
      'Share of all other writes: SET with options, GETDEL, GETEX, DELIFEQ, APPEND, SETRANGE, INCRBY and INCRBYFLOAT. Like `expire` and `lock`, they use random TTLs of up to 1s.',
    ),
    lock: commandShare(
      'Share of operations on the key `lock`. A client tries to acquire it, and then extends, releases or abandons it.',
    ),
    script: commandShare('Share of Lua scripts, like those of locks and rate limiters.'),
    transaction: commandShare(
      'Share of MULTI transactions. Half of them begin with WATCH, and are executed as the next operation of their client.',
    ),
  },
  { builderDefault: '{ read: 50%, update: 50% }' },
);

const mix: typeof shares = {
  ...shares,
  build: (found, setting, path) => {
    const built = shares.build(found, setting, path);
    const sum = Object.values(built as ClientsOptions['mix']).reduce((all, each) => all + each, 0);
    if (Math.abs(sum - 1) > TOLERANCE) {
      setting.values.report(
        path,
        `must add up to 100%, but adds up to ${Math.round(sum * 1e6) / 1e4}%`,
      );
    }
    return built;
  },
};

const clientKeys = {
  libraryClients: count(
    'How many of the `clients`, counting from c1, run the real client library (`ringsim/client`). They send creates and updates as puts unless `replication.atomic` is set. Needs `preset: production`.',
    { max: CLIENTS_MAX, implicitDefault: '0', field: 'libraryCount' },
  ),
  grpcClients: count(
    'How many of the `clients`, counting back from the last, behave like gRPC clients: they retry writes through other nodes with a request ID. They send creates and updates as puts unless `replication.atomic` is set. Needs `preset: production`.',
    { max: CLIENTS_MAX, implicitDefault: '0', field: 'grpcCount' },
  ),
  cache,
  zones: list(
    'The zones of the clients, assigned in turn. A client first contacts a node of its zone. `network.zoneLatency` and partitions between zones apply to it. With `[]`, the clients are in no zone.',
    text('A zone of `cluster.zones`.'),
    { implicitDefault: 'all if `realistic`' },
  ),
  failover: word(
    'Where a client turns when its node fails. With `next`, all clients of n1 turn to n2, and then to n3. With `spread`, each client has an order of its own, as the real client library does.',
    ['next', 'spread'],
    { implicitDefault: '`spread` if `realistic`' },
  ),
  ratePerClient: interval('Request rate, regardless of responses (open loop).', {
    field: false,
  }),
  thinkTime: mean('Mean time between a response and the next request (closed loop).', {
    field: false,
  }),
  keys,
  mix,
  valueSize,
  ttl: duration(
    'Time to live of the values that `clients` write. Each scripted operation has its own `ttl`.',
    {
      implicitDefault: 'no expiry',
      field: 'ttlTicks',
    },
  ),
  stamp: word(
    'Who assigns the version of a write. With `coordinator`, each retry gets a new version, so it can overwrite a later write. With `client`, all attempts share one version. Ignored with `replication.atomic`, where only library and gRPC clients retry writes.',
    ['coordinator', 'client'],
    { implicitDefault: '`client` if `retries` is above 0 (`coordinator` with `tick: course`)' },
  ),
  timeout: duration('Client timeout per attempt.', {
    default: '1s',
    field: 'timeoutTicks',
  }),
  retries: count('Retries per operation, each through a different node if possible.', {
    max: RETRIES_MAX,
    default: 3,
  }),
  retryBudget: share(
    "Limits each client's retries to this share of its operations. A client starts with no retries, and can save up at most 10.",
    { implicitDefault: 'unlimited' },
  ),
  backoff: duration('Delay before the first retry; doubles with each retry.', {
    min: 0,
    default: '100ms',
    field: 'backoffTicks',
  }),
  from: moment('Time when clients start.', {
    builderDefault: `${FROM} (0s in shorter runs)`,
    field: 'firstTick',
  }),
  to: end('Time after which clients start no new operations.', { field: 'lastTick' }),
};

const clientCount = count(
  'Number of clients, named c1, c2 and so on. At first, c1 sends its requests to n1, c2 to n2, and so on.',
  {
    min: 1,
    max: CLIENTS_MAX,
    field: 'count',
  },
);

export const clients = map('Clients that generate load.', { clients: clientCount }, clientKeys);

const settings = map(
  'Client load and scripted operations.',
  {},
  {
    clients: clientCount,
    ...clientKeys,
    operations,
    announcements,
    course: word('Workload of a course test, in place of all other keys.', COURSE_TESTS),
  },
  {},
  [{ what: 'pace', keys: ['ratePerClient', 'thinkTime'], atLeast: 0 }],
);

type ParsedWorkload = Parameters<typeof settings.build>[0];
type Workload = Scenario['workload'];

export const workload: ValueKind<ParsedWorkload, Workload> = {
  ...settings,
  byDefault: () => undefined,
  build: (found, setting, path) => {
    const { values, hasStore } = setting;
    const {
      course,
      operations: single = [],
      announcements: parsedAnnouncements = [],
      ...asked
    } = found;
    const hasClients = Object.keys(omitUndefined(asked)).length > 0;
    if (!hasStore && (hasClients || single.length > 0 || course !== undefined)) {
      values.report(path, `needs a store: ${STORE_HINT}`, STORE_PATH);
    }
    if (course !== undefined) {
      if (Object.keys(omitUndefined(found)).length > 1) {
        values.report([...path, 'course'], 'cannot be combined with other workload keys');
      }
      return { course };
    }
    return {
      announcements: announcements.build(parsedAnnouncements, setting, [...path, 'announcements']),
      operations: operations.build(single, setting, [...path, 'operations']),
      ...(hasClients ? { clients: buildClients(asked, setting, path) } : {}),
    } as Script;
  },
  write: (built, inWords) => {
    if ('course' in built) return built;
    const { clients: clientOptions, ...others } = built;
    if (clientOptions === undefined) return settings.write(others, inWords);
    const { loop, intervalTicks } = clientOptions;
    const pace =
      loop === 'open'
        ? { ratePerClient: formatInterval(intervalTicks, inWords) }
        : { thinkTime: inWords(intervalTicks) };
    return { ...(settings.write({ ...clientOptions, ...others }, inWords) as object), ...pace };
  },
};

function buildClients(
  clientSettings: ParsedWorkload,
  setting: BuildContext,
  path: Path,
): ClientsOptions {
  const { values, durationTicks } = setting;
  const { clients: all, ratePerClient, thinkTime, ...others } = clientSettings;
  if (all === undefined) values.report(path, 'needs `clients`, the number of clients');
  if (ratePerClient === undefined && thinkTime === undefined) {
    values.report(path, 'needs `ratePerClient` or `thinkTime` to set the request rate');
  }
  const intervalTicks =
    mapDefined(ratePerClient, (found) => clientKeys.ratePerClient.build(found, setting, path)) ??
    mapDefined(thinkTime, (found) => clientKeys.thinkTime.build(found, setting, path)) ??
    1;
  const defaultStart =
    values.tickMicros === undefined ? 0 : values.defaultTicks([...path, 'from'], FROM);
  const built = {
    count: 1,
    loop: ratePerClient === undefined ? 'closed' : 'open',
    intervalTicks,
    keys: { count: KEYS, distribution: 'uniform' },
    mix: { read: 0.5, update: 0.5, delete: 0 },
    firstTick: defaultStart < durationTicks ? defaultStart : 0,
    ...clients.build({ clients: all!, ...others }, setting, path),
  } as ClientsOptions;
  if (built.firstTick > built.lastTick) {
    values.report((others.to ?? others.from)!.path, '`from` is after `to`');
  }
  return built;
}
