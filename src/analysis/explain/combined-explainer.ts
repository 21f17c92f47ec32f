/** Merges the findings of several explainers of the same event. */

import type { EventView } from '../../node/base/events';
import type { EventAnalysis, ExplainContext, Explainer } from './types';

export class CombinedExplainer implements Explainer {
  /** @param explainers the most relevant explainer first */
  constructor(private readonly explainers: readonly Explainer[]) {}

  on(event: EventView, sendOrder: () => number): void {
    for (const explainer of this.explainers) explainer.on(event, sendOrder);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const all = this.explainers.map((explainer) => explainer.analyze(context));
    return {
      why: all.flatMap(({ why }) => (why === '' ? [] : why)).join(' '),
      parts: all.flatMap(({ parts }) => parts),
      marks: all.flatMap(({ marks }) => marks),
      nodes: all.flatMap(({ nodes }) => nodes),
      events: all.flatMap(({ events = [] }) => events),
      slice: all.flatMap(({ slice = [] }) => slice),
      start: all[0]!.start,
    };
  }
}
