/** Formats what the programs of `apps` write to the console. */

import { escapeControlCharacters } from '../../common/input-error';
import type { EventSink, EventView } from '../../host/base/events';
import { appMachines, hostNamesOf } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';

// eslint-disable-next-line no-control-regex -- A color begins with the escape character.
const COLOR = /\x1b\[[\d;]*m/g;

/** Prints each line with its simulated time and host name, as in `  0.012 s  web  serving /`. */
export function consoleSink(scenario: Scenario, print: (line: string) => void): EventSink {
  const nameOf = hostNamesOf(scenario);
  const width = Math.max(0, ...appMachines(scenario).map(({ name }) => name.length));
  const on = ({ time, node, data }: EventView<'appLogged'>): void => {
    const seconds = ((time * scenario.tickMicros!) / 1e6).toFixed(3);
    const label = `${seconds.padStart(7)} s  ${nameOf(node).padEnd(width)}`;
    for (const line of data.text.replace(COLOR, '').replaceAll('\t', '  ').split(/\r?\n/))
      print(escapeControlCharacters(`${label}  ${line}`.trimEnd()));
  };
  return { kinds: ['appLogged'], on };
}
