/** Checks the average number of messages that each node sends. */

import { type RawVerdict, pass, reportProblem } from '../../../history/verdict';
import { formatDuration } from '../../../common/time-format';
import { isClient } from '../../../host/base/address';
import type { EventSink, EventView } from '../../../host/base/events';
import { UpTime } from '../../measures/message-load';
import { Tally } from '../violations';

const CHECK = 'messageLoad';

export class MessageLoadCheck implements EventSink {
  private readonly upTime = new UpTime();
  readonly kinds = ['sent', ...this.upTime.kinds] as const;
  private readonly messages = new Tally();

  on(event: EventView): void {
    if (event.kind !== 'sent') this.upTime.on(event);
    else if (!isClient(event.node)) this.messages.examined++;
  }

  /**
   * @param now the tick at which the run ended (exclusive)
   * @param atMost limit in messages per node per 1000 ticks of uptime
   */
  verdict(now: number, atMost: number, tickMicros?: number): RawVerdict {
    const load = (1000 * this.messages.examined) / Math.max(1, this.upTime.nodeTicks(now));
    const reason = `${load.toFixed(1)} messages per node every ${formatDuration(1000, tickMicros)}`;
    const found =
      load <= atMost
        ? pass(CHECK, reason)
        : reportProblem(CHECK, 'fail', 'overLimit', `${reason} (limit: ${atMost})`);
    return this.messages.conclude(found, 'messages to check');
  }
}
