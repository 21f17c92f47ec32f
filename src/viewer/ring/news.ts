/** The caption below the ring, which says what has just happened and why. */

import { element } from '../ui/dom';
import type { Narration, NarrationRequest } from '../worker/protocol';
import { RequestThrottle } from '../worker/request-throttle';

export class News {
  private readonly requests: RequestThrottle<NarrationRequest>;
  private wanted: number | undefined;

  constructor(
    private readonly box: HTMLElement,
    request: (what: NarrationRequest) => void,
  ) {
    this.requests = new RequestThrottle(request);
  }

  /** @param subject undefined if nothing has happened yet */
  follow(subject: NarrationRequest | undefined, isPlaying: boolean): void {
    this.wanted = subject?.narrate;
    const live = isPlaying ? 'off' : 'polite';
    if (this.box.ariaLive !== live) this.box.ariaLive = live;
    this.box.classList.toggle('none', subject === undefined);
    if (subject !== undefined) this.requests.request(subject);
  }

  /** Shows the answer to a request. */
  show({ event, what, why }: Narration): void {
    this.requests.next();
    // Playback can outrun the worker. An earlier event is still news, but a later one is not.
    if (event > (this.wanted ?? event) || this.box.textContent === what + why) return;
    this.box.replaceChildren(element('p', 'what', what), element('p', 'why', why));
  }
}
