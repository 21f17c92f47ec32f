/** Lets one player drive runs whose ticks have different lengths. */

import type { Milestone } from './data/notable-events';
import type { TimeRange } from './diagram/fit-range';
import { END_OF_TICK, type Playback, type Player, type PlayerListener } from './player';

/** Translates between the ticks of a player and the longer or equal ticks of one run. */
export class SharedClock implements Playback {
  /** A view finds an event by its exact time, which a round trip would not preserve. */
  private readonly exact = new Map<number, number>();

  /** @param ratio the number of the player's ticks in one of the run's */
  constructor(
    private readonly player: Player,
    private readonly ratio: number,
  ) {}

  get isPlaying(): boolean {
    return this.player.isPlaying;
  }

  get ticksPerSecond(): number {
    return this.player.ticksPerSecond / this.ratio;
  }

  goTo(moment: number): void {
    this.player.goTo(this.toShared(moment));
  }

  selectAt(moment: number, length?: number, middle = moment): void {
    this.player.selectAt(this.toShared(moment), length && length * this.ratio, middle * this.ratio);
  }

  setRange({ middle, length }: TimeRange): void {
    this.player.setRange({ middle: middle * this.ratio, length: length * this.ratio });
  }

  zoom(factor: number): void {
    this.player.zoom(factor);
  }

  /** Returns what the player drives in place of a view. */
  listenerFor(view: PlayerListener): PlayerListener {
    const { ratio } = this;
    const shared = (moment: number | undefined) => moment && this.toShared(moment);
    return {
      durationTicks: view.durationTicks * ratio,
      lengthMax: view.lengthMax * ratio,
      show: (moment, { middle, length }, isSelected) => {
        view.show(
          this.toOwn(moment),
          { middle: middle / ratio, length: length / ratio },
          isSelected,
        );
      },
      next: (by, isFine) => shared(view.next(by, isFine)),
      nextMilestone: (milestone: Milestone) => shared(view.nextMilestone(milestone)),
    };
  }

  /** The events of a long tick happen at its start. Their fractions only keep them in order. */
  toShared(moment: number): number {
    if (this.ratio === 1) return moment;
    const shared = Math.ceil(Math.floor(moment) * this.ratio) + (moment % 1);
    this.exact.set(shared, moment);
    return shared;
  }

  private toOwn(shared: number): number {
    if (this.ratio === 1) return shared;
    const tick = Math.floor(Math.floor(shared) / this.ratio);
    return (
      this.exact.get(shared) ?? tick + Math.min(shared - Math.ceil(tick * this.ratio), END_OF_TICK)
    );
  }
}
