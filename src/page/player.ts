/** Playback controls. The player owns the current time and zoom of one run or of a comparison. */

import { momentInWords } from '../scenario/time-words';
import { part } from './elements';

/** The time range that the diagrams show, in ticks. */
export interface Stretch {
  readonly middle: number;
  readonly length: number;
}

/** A view that follows the player's current time. */
export interface Follower {
  readonly durationTicks: number;
  /** The longest range, in ticks, that the view's diagram can show. */
  readonly lengthMax: number;
  /** @param isSelected whether to select the event at exactly this time */
  show(moment: number, seen: Stretch, isChosen: boolean): void;
  /** Returns the time of the next or previous visible event, or undefined if there is none. */
  next(by: 1 | -1): number | undefined;
}

/** Playback speed: real seconds needed to play through the visible range. */
const PASSING_SECONDS = 4;
export const LEAST_TICKS = 4;
/** Selector for input fields, in which keyboard shortcuts are disabled. */
const FIELDS = 'textarea, select, input:not([type=range], [type=checkbox]), [contenteditable=true]';

export class Player {
  private followers: readonly Follower[] = [];
  private moment = 0;
  /** Length of the visible range in ticks. */
  private length = LEAST_TICKS;
  private middle = 0;
  /** Timestamp of the previous animation frame, or undefined while paused. */
  private playedAt: number | undefined;
  private readonly slider: HTMLInputElement;

  /**
   * @param controls an instance of the `player` template
   * @param signal stops playback and removes the keyboard listener when aborted
   */
  constructor(
    private readonly controls: HTMLElement,
    private readonly tickMicros: number | undefined,
    signal: AbortSignal,
  ) {
    this.slider = part(controls, 'slider') as HTMLInputElement;
    this.slider.addEventListener('input', () => {
      this.goTo(Number(this.slider.value));
    });
    const on = (name: string, action: () => void) => {
      part(controls, name).addEventListener('click', action);
    };
    on('play', () => {
      this.play(this.playedAt === undefined);
    });
    on('back', () => {
      this.step(-1);
    });
    on('on', () => {
      this.step(1);
    });
    const onKey = (event: KeyboardEvent) => {
      this.onKey(event);
    };
    document.addEventListener('keydown', onKey, { signal });
    signal.addEventListener('abort', () => {
      this.play(false);
    });
  }

  /** @param length initial length of the visible range, in ticks */
  begin(followers: readonly Follower[], length: number): void {
    this.followers = followers;
    this.length = this.possible(length);
    this.slider.max = String(this.durationTicks);
  }

  goTo(moment: number): void {
    this.play(false);
    this.show(moment, false);
  }

  /** Moves to the time of an event and selects that event. */
  choose(moment: number, length = this.length, middle = moment): void {
    this.play(false);
    this.length = this.possible(length);
    this.show(moment, true, middle);
  }

  /** @param factor multiplies the length of the visible range */
  zoom(factor: number): void {
    this.look({ middle: this.middle, length: this.length * factor });
  }

  /** Pans or zooms without changing the current time. */
  look({ middle, length }: Stretch): void {
    this.length = this.possible(length);
    this.show(this.moment, this.isChosen, middle);
  }

  private possible(length: number): number {
    const most = this.followers.map(({ lengthMax }) => lengthMax);
    return Math.max(LEAST_TICKS, Math.min(length, ...most));
  }

  private isChosen = false;

  private get durationTicks(): number {
    return Math.max(...this.followers.map(({ durationTicks }) => durationTicks));
  }

  private show(moment: number, isChosen: boolean, middle = moment): void {
    this.moment = Math.min(moment, this.durationTicks);
    this.middle = middle;
    this.isChosen = isChosen;
    const inWords = momentInWords(Math.floor(this.moment), this.tickMicros);
    part(this.controls, 'now').textContent = inWords;
    this.slider.value = String(this.moment);
    this.slider.setAttribute('aria-valuetext', inWords);
    const seen = { middle, length: this.length };
    for (const follower of this.followers) follower.show(this.moment, seen, isChosen);
  }

  private step(by: 1 | -1): void {
    const moments = this.followers.flatMap((follower) => follower.next(by) ?? []);
    if (moments.length > 0) this.choose(by * Math.min(...moments.map((moment) => by * moment)));
  }

  /** Space toggles playback and the arrow keys step, unless the focused element uses these keys. */
  private onKey(event: KeyboardEvent): void {
    if (this.followers.length === 0 || event.altKey || event.ctrlKey || event.metaKey) return;
    const target = event.target as HTMLElement;
    if (target.closest(FIELDS) !== null) return;
    if (event.key === ' ' && target.closest('button, summary, input[type=checkbox]') === null) {
      this.play(this.playedAt === undefined);
    } else if (event.key === 'ArrowRight') this.step(1);
    else if (event.key === 'ArrowLeft') this.step(-1);
    else return;
    event.preventDefault();
  }

  private play(isOn: boolean): void {
    if (isOn === (this.playedAt !== undefined)) return;
    const button = part(this.controls, 'play');
    button.classList.toggle('playing', isOn);
    button.setAttribute('aria-label', isOn ? 'Pause' : 'Play');
    this.playedAt = isOn ? performance.now() : undefined;
    if (!isOn) return;
    if (this.moment >= this.durationTicks) this.moment = 0;
    requestAnimationFrame(() => {
      this.playOn();
    });
  }

  private playOn(): void {
    if (this.playedAt === undefined) return;
    const now = performance.now();
    const seconds = (now - this.playedAt) / 1000;
    this.playedAt = now;
    this.show(this.moment + (seconds * this.length) / PASSING_SECONDS, false);
    if (this.moment >= this.durationTicks) {
      this.play(false);
      return;
    }
    requestAnimationFrame(() => {
      this.playOn();
    });
  }
}
