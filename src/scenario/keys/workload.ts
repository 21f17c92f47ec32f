/** `workload`: what clients do. */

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
/** When nodes know each other. */
const FROM = '5s';
/** Shares that were meant to add up to 1 do so but for this. */
const SLACK = 1e-9;

const keys = inShort(
  count('Number of keys k1, k2, ..., all equally popular.', { min: 1, max: KEYS_MAX }),
  'count',
  map(
    'The keys of the clients.',
    { count: count('Number of keys k1, k2, ...', { min: 1, max: KEYS_MAX }) },
    {
      distribution: word('zipf: the first are asked for most.', ['uniform', 'zipf'], {
        default: 'uniform',
      }),
    },
    { usually: KEYS },
  ),
);

const shares = map(
  'Shares of the operations, 100% in all.',
  {},
  {
    read: share('Reads.', { default: '0%' }),
    update: share('Updates.', { default: '0%' }),
    delete: share('Deletes.', { default: '0%' }),
    put: share('Share of puts, which write new and existing keys.', { without: '0%' }),
  },
  { usually: '{ read: 50%, update: 50% }' },
);

const mix: typeof shares = {
  ...shares,
  build: (found, setting, path) => {
    const built = shares.build(found, setting, path);
    const sum = Object.values(built as ClientsOptions['mix']).reduce((all, each) => all + each, 0);
    if (Math.abs(sum - 1) > SLACK) {
      setting.values.report(path, `adds up to ${Math.round(sum * 1e6) / 1e4}%, not to 100%`);
    }
    return built;
  },
};

const ofClients = {
  ratePerClient: interval(
    'Open loop: how many operations a client sends, whether they are answered or not.',
    { becomes: false },
  ),
  thinkTime: mean('Closed loop: average time from the end of an operation to the next.', {
    becomes: false,
  }),
  keys,
  mix,
  ttl: duration('How long values that clients write are kept.', {
    without: 'forever',
    becomes: 'ttlTicks',
  }),
  stamp: word(
    'Who stamps the version of a write: its coordinator, anew for each attempt, or the client, once for all attempts.',
    ['coordinator', 'client'],
    { without: 'coordinator' },
  ),
  timeout: duration('How long a client waits for an answer.', {
    default: '1s',
    becomes: 'timeoutTicks',
  }),
  retries: count('How often it retries, at another node if there is one.', {
    max: RETRIES_MAX,
    default: 3,
  }),
  backoff: duration('How long it waits before a retry; doubled each time.', {
    min: 0,
    default: '100ms',
    becomes: 'backoffTicks',
  }),
  from: moment('When clients begin ...', {
    usually: `${FROM}, when nodes know each other; 0s in shorter runs`,
    becomes: 'firstTick',
  }),
  to: end('... to this, included.', { becomes: 'lastTick' }),
};

const howMany = count('Clients c1, c2, ... on hosts of their own; client c asks node c first.', {
  min: 1,
  max: CLIENTS_MAX,
  becomes: 'count',
});

export const clients = map('Clients that go on by themselves.', { clients: howMany }, ofClients);

const settings = map(
  'What clients do.',
  {},
  {
    clients: howMany,
    ...ofClients,
    operations,
    announcements,
    course: word("One of the course's tests; it stands alone.", COURSE_TESTS),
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
      values.report(path, `clients ask a store: ${STORE_HINT}`, STORE_PATH);
    }
    if (course !== undefined) {
      if (Object.keys(given(found)).length > 1) {
        values.report([...path, 'course'], 'is given alone: it is all that happens');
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
  if (all === undefined) values.report(path, 'needs `clients`: how many there are');
  if (ratePerClient === undefined && thinkTime === undefined) {
    values.report(path, 'needs `ratePerClient` or `thinkTime`: how busy clients are');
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
