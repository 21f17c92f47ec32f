/** The engine's `Temporal`, on the machine's wall clock, with the time zone UTC and the locale en-US. */

import { withFixedDefaults } from '../../../common/utc-date';
import { realm } from '../current-realm';
import { override } from './overrides';
import { wallMs } from './wall-clock';

const engine = realm.natives.optional['Temporal'] as typeof Temporal;

const instant = () => engine.Instant.fromEpochMilliseconds(wallMs());
const zoned = (zone: Temporal.TimeZoneLike = 'UTC') => instant().toZonedDateTimeISO(zone);

const Now = namespace('Temporal.Now', {
  instant,
  timeZoneId: () => 'UTC',
  plainDateTimeISO: (zone?: string) => zoned(zone).toPlainDateTime(),
  zonedDateTimeISO: (zone?: string) => zoned(zone),
  plainDateISO: (zone?: string) => zoned(zone).toPlainDate(),
  plainTimeISO: (zone?: string) => zoned(zone).toPlainTime(),
});

const classes: Record<string, unknown> = {};
for (const { name, type, toLocaleString: native } of realm.natives.temporalClasses) {
  classes[name] = type;
  override(type.prototype, {
    toLocaleString(this: unknown, ...args: unknown[]) {
      // A `ZonedDateTime` has its own zone, and refuses the option.
      return native.apply(this, withFixedDefaults(args, name !== 'ZonedDateTime'));
    },
  });
}

export const temporal = namespace('Temporal', { Now, ...classes }) as typeof Temporal;

function namespace(tag: string, members: object): object {
  const result = { ...members };
  for (const key of Object.keys(result)) Object.defineProperty(result, key, { enumerable: false });
  return Object.defineProperty(result, Symbol.toStringTag, { value: tag, configurable: true });
}
