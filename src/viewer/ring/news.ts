/** The sentence below the ring, which says what has just happened and why. */

import { formatTime } from '../../common/time-format';
import { nodeName } from '../../host/base/address';
import type { ClusterState } from '../data/cluster-state';
import type { EventColumns } from '../data/event-columns';
import { element } from '../ui/dom';
import type { Narration, NarrationRequest } from '../worker/protocol';
import { RequestThrottle } from '../worker/request-throttle';

/** A cause takes a rerun up to its event. During playback, that is worthwhile only for a short one. */
const RERUN_EVENTS_MAX = 20_000;
const ACCUSATIONS = ['suspected', 'removed'];

export class News {
  private readonly requests: RequestThrottle<NarrationRequest>;
  private wanted: number | undefined;

  constructor(
    private readonly box: HTMLElement,
    private readonly columns: EventColumns,
    private readonly state: ClusterState,
    private readonly tickMicros: number | undefined,
    request: (what: NarrationRequest) => void,
  ) {
    this.requests = new RequestThrottle(request);
  }

  /** @param event the index of the event to tell of, or undefined if there is none yet */
  follow(event: number | undefined, isPlaying: boolean): void {
    this.wanted = event;
    const live = isPlaying ? 'off' : 'polite';
    if (this.box.ariaLive !== live) this.box.ariaLive = live;
    this.box.classList.toggle('none', event === undefined);
    if (event === undefined) return;
    this.requests.request({ narrate: event, mayRerun: !isPlaying || event < RERUN_EVENTS_MAX });
  }

  /** Shows the answer to a request. */
  show(narration: Narration): void {
    this.requests.next();
    this.render(narration);
  }

  render({ event, what, why }: Narration): void {
    // Playback can outrun the worker. An earlier event is still news, but a later one is not.
    if (event > (this.wanted ?? event)) return;
    const time = formatTime(Math.floor(this.columns.at[event]!), this.tickMicros);
    const sentence = element('p', 'what', `At ${time}, ${what}${this.realityOf(event)}.`);
    this.box.replaceChildren(sentence, element('p', 'why', why));
  }

  /** Says what was really the matter with a member that an observer suspected or removed. */
  private realityOf(event: number): string {
    const { kind, kinds, peer } = this.columns;
    if (!ACCUSATIONS.includes(kinds[kind[event]!]!)) return '';
    const member = peer[event]!;
    const state = this.state.stateBefore(event, member);
    if (state === 'up') return `, although ${nodeName(member)} was running`;
    if (state === 'paused') return ', which was only paused';
    return state === 'down' ? ', which was down' : '';
  }
}
