/** One history for a whole cluster, merged from the recordings of its nodes. */

import { nodeName } from '../../host/base/address';
import { cluster } from '../../scenario/builder/cluster';
import type { Scenario } from '../../scenario/model/scenario';
import { zonesByName } from '../../scenario/sections/zones';
import type { Clock } from './boots';
import type { Survey } from './survey';

/** Used if the nodes' settings do not limit the offset between their wall clocks. */
const DEFAULT_CLOCK_OFFSET_TICKS = 10_000;

export class ClusterHistory {
  /** Describes the cluster to checks and explanations. It cannot be simulated. */
  readonly scenario: Scenario;
  readonly offsets: ReadonlyMap<Clock, number>;
  /** The wall-clock time of tick 0, in microseconds. A tick is one millisecond. */
  readonly startMicros: number;
  /** The largest assumed difference between two wall clocks. */
  readonly clockErrorTicks: number;
  /** Sentences that name each missing or incomplete recording. */
  readonly gaps: readonly string[];

  /**
   * @param survey a completed survey of at least one recording
   * @param unreadable sentences that name the files that could not be read at all
   */
  constructor(
    readonly survey: Survey,
    name: string,
    unreadable: readonly string[],
  ) {
    const { coverage, clocks, series, spans } = survey;
    const boots = series.flat();
    this.offsets = clocks.estimateOffsets(boots.map(({ clock }) => clock));
    const times = [...spans].flatMap(([{ clock }, { first, last }]) =>
      [first, last].map((local) => local + this.offsets.get(clock)!),
    );
    this.startMicros = times.length === 0 ? 0 : Math.min(...times);
    const gaps = coverage.gaps();
    this.gaps = [...unreadable, ...gaps.map(({ text }) => text)];
    const { identity, recording } = boots.find(({ node }) => node !== 0) ?? boots[0]!;
    const { settings } = recording.header.options;
    this.clockErrorTicks = 2 * (settings.store?.maxClockOffsetTicks ?? DEFAULT_CLOCK_OFFSET_TICKS);
    const all = [...coverage.ids.keys()].sort((a, b) => a - b);
    const incomplete = gaps.map(({ node }) => node);
    const base = cluster({ name, nodes: 1, tickMicros: 1000 });
    this.scenario = {
      ...base,
      durationTicks:
        1 + Math.floor((Math.max(this.startMicros, ...times) - this.startMicros) / 1000),
      cluster: {
        ...base.cluster,
        ...(settings as Pick<Scenario['cluster'], 'membership' | 'store' | 'ring'>),
        preset: 'production',
        nodes: all.length,
        ...(identity?.founderZones && { zones: zonesByName(identity.founderZones) }),
        recorded: { all, founders: identity?.founders ?? [], incomplete },
      },
    };
  }

  /** Tells which node each name in the events stands for: `n1 is node1`. */
  get legend(): string[] {
    const ids = [...this.survey.coverage.ids].sort(([a], [b]) => a - b);
    return ids.map(([node, id]) => `${nodeName(node)} is ${id}`);
  }
}
