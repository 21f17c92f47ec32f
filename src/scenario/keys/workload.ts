/** The `workload` section of a scenario file. */

import type { ClientsOptions } from '../clients';
import type { Scenario } from '../scenario';
import { COURSE_TESTS, type Script } from '../script';
import { given, made } from '../yaml/given';
import { type Setting, STORE_HINT, STORE_PATH } from '../yaml/setting';
import type { Path } from '../yaml/tree';
import type { Kind } from './kind';
import { count, duration, end, interval, mean, moment, share, word } from './kinds';
import { inShort, map } from './map';
import { announcements, operations } from './operations';

const CLIENTS_MAX = 1000;
const KEYS = 20;
const KEYS_MAX = 1_000_000;
const RETRIES_MAX = 20;
/** Default start time of clients, late enough for membership to converge. */
const FROM = '5s';
/** Rounding tolerance when checking that shares add up to 1. */
const SLACK = 1e-9;

const keys = inShort(
  count('Number of keys, chosen uniformly.', { min: 1, max: KEYS_MAX }),
  'count',
  map(
    'Keys that clients use.',
    { count: count('Number of keys, named k1, k2 and so on.', { min: 1, max: KEYS_MAX }) },
    {
      distribution: word('Key popularity; `zipf` favors the first keys.', ['uniform', 'zipf'], {
        default: 'uniform',
      }),
    },
    { usually: KEYS },
  ),
);

const shares = map(
  'Operation mix; must add up to 100%.',
  {},
  {
    read: share('Share of reads.', { default: '0%' }),
    update: share('Share of updates.', { default: '0%' }),
    delete: share('Share of deletes.', { default: '0%' }),
    put: share('Share of puts (create or update).', { without: '0%' }),
  },
  { usually: '{ read: 50%, update: 50% }' },
);

const mix: typeof shares = {
  ...shares,
  build: (found, setting, path) => {
    const built = shares.build(found, setting, path);
    const sum = Object.values(built as ClientsOptions['mix']).reduce((all, each) => all + each, 0);
    if (Math.abs(sum - 1) > SLACK) {
      setting.values.report(
        path,
        `must add up to 100%, but adds up to ${Math.round(sum * 1e6) / 1e4}%`,
      );
    }
    return built;
  },
};

const ofClients = {
  ratePerClient: interval('Open loop: request rate of each client, independent of responses.', {
    becomes: false,
  }),
  thinkTime: mean('Closed loop: mean pause between operations.', {
    becomes: false,
  }),
  keys,
  mix,
  ttl: duration('Time to live of written values.', {
    without: 'no expiry',
    becomes: 'ttlTicks',
  }),
  stamp: word(
    'Source of write versions: the coordinator (one per attempt) or the client (one for all attempts).',
    ['coordinator', 'client'],
    { without: 'coordinator' },
  ),
  timeout: duration('Client timeout per attempt.', {
    default: '1s',
    becomes: 'timeoutTicks',
  }),
  retries: count('Maximum retries, each on another node if possible.', {
    max: RETRIES_MAX,
    default: 3,
  }),
  backoff: duration('Delay before a retry; doubles each time.', {
    min: 0,
    default: '100ms',
    becomes: 'backoffTicks',
  }),
  from: moment('Time when clients start.', {
    usually: `${FROM} (0s in shorter runs)`,
    becomes: 'firstTick',
  }),
  to: end('Latest start of an operation.', { becomes: 'lastTick' }),
};

const howMany = count(
  'Number of clients, named c1, c2 and so on. c1 contacts n1 first, c2 contacts n2.',
  {
    min: 1,
    max: CLIENTS_MAX,
    becomes: 'count',
  },
);

export const clients = map('Clients that generate load.', { clients: howMany }, ofClients);

const settings = map(
  'Client load and scripted operations.',
  {},
  {
    clients: howMany,
    ...ofClients,
    operations,
    announcements,
    course: word("One of the course's tests; excludes all other workload keys.", COURSE_TESTS),
  },
  {},
  [{ what: 'pace', keys: ['ratePerClient', 'thinkTime'], atLeast: 0 }],
);

type Found = Parameters<typeof settings.build>[0];
type Workload = Scenario['workload'];

export const workload: Kind<Found, Workload> = {
  ...settings,
  byDefault: () => undefined,
  build: (found, setting, path) => {
    const { values, hasStore } = setting;
    const { course, operations: single = [], announcements: told = [], ...asked } = found;
    const isOfClients = Object.keys(given(asked)).length > 0;
    if (!hasStore && (isOfClients || single.length > 0 || course !== undefined)) {
      values.report(path, `needs a store: ${STORE_HINT}`, STORE_PATH);
    }
    if (course !== undefined) {
      if (Object.keys(given(found)).length > 1) {
        values.report([...path, 'course'], 'cannot be combined with other workload keys');
      }
      return { course };
    }
    return {
      announcements: announcements.build(told, setting, [...path, 'announcements']),
      operations: operations.build(single, setting, [...path, 'operations']),
      ...(isOfClients ? { clients: buildClients(asked, setting, path) } : {}),
    } as Script;
  },
  write: (built, inWords) => {
    if ('course' in built) return built;
    const { clients: ofAll, ...others } = built;
    if (ofAll === undefined) return settings.write(others, inWords);
    const { loop, intervalTicks } = ofAll;
    const pace =
      loop === 'open'
        ? { ratePerClient: `1/${intervalTicks} ticks` }
        : { thinkTime: inWords(intervalTicks) };
    return { ...(settings.write({ ...ofAll, ...others }, inWords) as object), ...pace };
  },
};

function buildClients(asked: Found, setting: Setting, path: Path): ClientsOptions {
  const { values, durationTicks } = setting;
  const { clients: all, ratePerClient, thinkTime, ...others } = asked;
  if (all === undefined) values.report(path, 'needs `clients`, the number of clients');
  if (ratePerClient === undefined && thinkTime === undefined) {
    values.report(path, 'needs `ratePerClient` or `thinkTime` to set the request rate');
  }
  const intervalTicks =
    made(ratePerClient, (found) => ofClients.ratePerClient.build(found, setting, path)) ??
    made(thinkTime, (found) => ofClients.thinkTime.build(found, setting, path)) ??
    1;
  const usual = values.tickMicros === undefined ? 0 : values.defaultTicks([...path, 'from'], FROM);
  const built = {
    count: 1,
    loop: ratePerClient === undefined ? 'closed' : 'open',
    intervalTicks,
    keys: { count: KEYS, distribution: 'uniform' },
    mix: { read: 0.5, update: 0.5, delete: 0 },
    firstTick: usual < durationTicks ? usual : 0,
    ...clients.build({ clients: all!, ...others }, setting, path),
  } as ClientsOptions;
  if (built.firstTick > built.lastTick) {
    values.report((others.to ?? others.from)!.path, '`from` is after `to`');
  }
  return built;
}
