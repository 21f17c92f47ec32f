/** Explains why a failed node is still in an observer's view at the end of the run. */

import type { LifeEvent } from '../../history/event';
import type { EventView } from '../../node/events';
import { parseAddress } from '../../node/address';
import { News } from './awaited-news';
import { partsOf } from './awaited-refutation';
import type { Awaited, Explainer, Context } from './explained';
import type { NewsWords } from './news-words';
import { Suspicions } from './suspicions';
import { timeOf } from './times';
import { inWords } from './words';

export class StillInView implements Explainer {
  private readonly news: News;
  /** Defined only for SWIM-style protocols. */
  private readonly suspicions: Suspicions | undefined;

  /** @param event the event in which the member went down */
  constructor(
    private readonly event: LifeEvent,
    private readonly observer: string,
    words: NewsWords,
  ) {
    this.news = new News(observer, event.node, event.time, words);
    if (words.isRefuted) {
      this.suspicions = new Suspicions(parseAddress(observer)!, parseAddress(event.node)!);
    }
  }

  on(event: EventView, sendOrder: () => number): void {
    this.news.on(event, sendOrder);
    this.suspicions?.on(event, sendOrder);
  }

  awaited(context: Context): Awaited {
    const { observer, event, news } = this;
    const noticed = news.noticed.at(-1);
    const end = timeOf(context.scenario.durationTicks, context);
    const words = noticed === undefined ? '' : `: ${inWords(noticed, context)}`;
    const what =
      noticed === undefined
        ? `${observer}'s failure detector had not yet timed out`
        : noticed.kind === 'suspected'
          ? `The removal timeout had not yet expired${words}`
          : `${observer} saw a sign of life after the failure${words}`;
    const told = news.told(context);
    const first = this.suspicions?.firstAccuser;
    return {
      ...told,
      parts: [
        ...told.parts,
        ...partsOf(first, first?.event.node === observer, event.node, context),
      ],
      why: `When the run ended at ${end}, ${event.node} was still in ${observer}'s view. ${what}.`,
    };
  }
}
