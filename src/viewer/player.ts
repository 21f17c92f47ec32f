/**
 * Playback controls. The player holds the current time and zoom level, for one run or for two runs
 * shown side by side.
 */

import { parseTime } from '../common/quantities';
import { formatTime } from '../common/time-format';
import { element, findPart, isEnter } from './ui/dom';
import { releaseFocusAfterClicks } from './ui/pointer-focus';
import { type Milestone, MILESTONES } from './data/notable-events';
import type { TimeRange } from './diagram/fit-range';

/** A view that follows the player's current time. */
export interface PlayerListener {
  readonly durationTicks: number;
  /** The longest time range, in ticks, that the view's diagram can show. */
  readonly lengthMax: number;
  /**
   * Displays the run at the given time.
   * @param isSelected whether to select the event at exactly this time
   */
  show(moment: number, range: TimeRange, isSelected: boolean): void;
  /**
   * Returns the time of the next or previous event that has a caption, or undefined if there is none.
   * @param isFine whether every event of the diagram counts
   */
  next(by: 1 | -1, isFine: boolean): number | undefined;
  /** Returns the time of the next event of a kind, or undefined if there is none. */
  nextMilestone(milestone: Milestone): number | undefined;
}

/** What a view may ask of its player, in the ticks of its own run. */
export type Playback = Pick<
  Player,
  'isPlaying' | 'ticksPerSecond' | 'goTo' | 'selectAt' | 'setRange' | 'zoom'
>;

/** Playback speeds, as multiples of real time. */
const SPEEDS = [0.001, 0.01, 0.1, 0.25, 0.5, 1, 2, 5, 10, 100];
/** What counts as real time in a scenario whose ticks have no length. */
const TICKS_PER_SECOND = 10;
/** A short run starts at the highest speed at which it plays for this many seconds. */
const PLAY_SECONDS_MIN = 10;
export const MIN_RANGE_TICKS = 4;
/** The last fraction of a tick, at which all its events are shown. */
export const END_OF_TICK = 1 - 2 ** -20;
/** CSS selector for input fields, in which keyboard shortcuts are disabled. */
const FIELDS = 'textarea, select, input:not([type=range], [type=checkbox]), [contenteditable=true]';

export class Player {
  private listeners: readonly PlayerListener[] = [];
  private moment = 0;
  /** Length of the visible range in ticks. */
  private length = MIN_RANGE_TICKS;
  private middle = 0;
  /** Timestamp of the previous animation frame, or undefined while paused. */
  private lastFrameAt: number | undefined;
  private readonly slider: HTMLInputElement;
  private readonly now: HTMLInputElement;
  private readonly speeds: HTMLSelectElement;
  private readonly jumps: ReadonlyMap<Milestone, HTMLButtonElement>;

  /**
   * Attaches the player to its controls.
   * @param controls an instance of the `player` template
   * @param signal stops playback and removes the keyboard listener when aborted
   */
  constructor(
    private readonly controls: HTMLElement,
    private readonly tickMicros: number | undefined,
    signal: AbortSignal,
  ) {
    this.slider = findPart(controls, 'slider') as HTMLInputElement;
    this.slider.addEventListener('input', () => {
      this.goTo(Number(this.slider.value));
    });
    this.now = findPart(controls, 'now') as HTMLInputElement;
    this.acceptTypedTimes();
    this.speeds = findPart(controls, 'speed') as HTMLSelectElement;
    const labelOf = (speed: number) =>
      tickMicros === undefined ? `${speed * TICKS_PER_SECOND} ticks/s` : `${speed}×`;
    this.speeds.append(...SPEEDS.map((speed) => new Option(labelOf(speed), String(speed))));
    this.jumps = new Map(MILESTONES.map((milestone) => [milestone, this.jumpButton(milestone)]));
    findPart(controls, 'jumps').append(...this.jumps.values());
    const on = (name: string, action: () => void) => {
      findPart(controls, name).addEventListener('click', action);
    };
    on('play', () => {
      this.play(this.lastFrameAt === undefined);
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
    releaseFocusAfterClicks(signal);
    signal.addEventListener('abort', () => {
      this.lastFrameAt = undefined;
    });
  }

  /**
   * Connects the player to the views that it controls.
   * @param length initial length of the visible range, in ticks
   */
  begin(listeners: readonly PlayerListener[], length: number): void {
    this.listeners = listeners;
    this.length = this.clampLength(length);
    this.slider.max = String(this.durationTicks);
    const fastest = Math.min(1, this.durationTicks / this.realTicksPerSecond / PLAY_SECONDS_MIN);
    this.speed = SPEEDS.findLast((speed) => speed <= fastest) ?? SPEEDS[0]!;
  }

  get speed(): number {
    return Number(this.speeds.value);
  }

  set speed(speed: number) {
    this.speeds.value = String(speed);
  }

  /** The number of ticks that playback covers in a second. */
  get ticksPerSecond(): number {
    return this.speed * this.realTicksPerSecond;
  }

  private get realTicksPerSecond(): number {
    return this.tickMicros === undefined ? TICKS_PER_SECOND : 1e6 / this.tickMicros;
  }

  goTo(moment: number): void {
    this.play(false);
    this.show(moment, false);
  }

  /** Goes to a time such as `35 s` or `tick 150`, and returns false if the text is no time. */
  goToTime(text: string): boolean {
    const tick = parseTick(text, this.tickMicros);
    if (tick !== undefined) this.goTo(tick + END_OF_TICK);
    return tick !== undefined;
  }

  /** Moves to the time of an event and selects that event. */
  selectAt(moment: number, length = this.length, middle = moment): void {
    this.play(false);
    this.length = this.clampLength(length);
    this.show(moment, true, middle);
  }

  /** Zooms by multiplying the length of the visible time range by `factor`. */
  zoom(factor: number): void {
    this.setRange({ middle: this.middle, length: this.length * factor });
  }

  /** Pans or zooms without changing the current time. */
  setRange({ middle, length }: TimeRange): void {
    this.length = this.clampLength(length);
    this.show(this.moment, this.isSelected, middle);
  }

  private clampLength(length: number): number {
    const most = this.listeners.map(({ lengthMax }) => lengthMax);
    return Math.max(MIN_RANGE_TICKS, Math.min(length, ...most));
  }

  private isSelected = false;

  private get durationTicks(): number {
    return Math.max(...this.listeners.map(({ durationTicks }) => durationTicks));
  }

  private show(moment: number, isSelected: boolean, middle = moment): void {
    this.moment = Math.min(moment, this.durationTicks);
    this.middle = middle;
    this.isSelected = isSelected;
    const label = formatTime(Math.floor(this.moment), this.tickMicros);
    this.now.value = label;
    this.now.setCustomValidity('');
    this.slider.value = String(this.moment);
    this.slider.setAttribute('aria-valuetext', label);
    const range = { middle, length: this.length };
    for (const listener of this.listeners) listener.show(this.moment, range, isSelected);
    // A disabled button would lose the focus.
    for (const [milestone, button] of this.jumps) {
      const isLast = String(this.timeOfNext(milestone) === Infinity);
      if (button.ariaDisabled !== isLast) button.ariaDisabled = isLast;
    }
  }

  private acceptTypedTimes(): void {
    const { now } = this;
    const example = this.tickMicros === undefined ? 'tick 150' : '35 s or 250 ms';
    now.addEventListener('focus', () => {
      // Playback would overwrite the text.
      this.play(false);
      now.select();
    });
    now.addEventListener('change', () => {
      if (!this.goToTime(now.value)) now.setCustomValidity(`Type a time such as ${example}.`);
    });
    now.addEventListener('keydown', (event) => {
      if (!isEnter(event)) return;
      // Leaving the field applies its text, and gives Space and the arrow keys back to the player.
      this.slider.focus({ preventScroll: true });
      now.reportValidity();
    });
  }

  private jumpButton(milestone: Milestone): HTMLButtonElement {
    const button = element('button', '', milestone);
    button.type = 'button';
    button.ariaLabel = `Next ${milestone}`;
    button.addEventListener('click', () => {
      const moment = this.timeOfNext(milestone);
      if (moment < Infinity) this.selectAt(moment);
    });
    return button;
  }

  private timeOfNext(milestone: Milestone): number {
    return Math.min(...this.listeners.map((each) => each.nextMilestone(milestone) ?? Infinity));
  }

  private step(by: 1 | -1, isFine = false): void {
    const moments = this.listeners.flatMap((listener) => listener.next(by, isFine) ?? []);
    if (moments.length > 0) this.selectAt(by * Math.min(...moments.map((moment) => by * moment)));
  }

  /**
   * Handles keyboard shortcuts: Space plays or pauses, and the arrow keys step between events. Keys
   * that the focused element needs are ignored.
   */
  private onKey(event: KeyboardEvent): void {
    if (this.listeners.length === 0 || event.altKey || event.ctrlKey || event.metaKey) return;
    const target = event.target as HTMLElement;
    if (target.closest(FIELDS) !== null || this.controls.closest('[inert]') !== null) return;
    if (event.key === ' ' && target.closest('button, summary, input[type=checkbox]') === null) {
      this.play(this.lastFrameAt === undefined);
    } else if (event.key === 'ArrowRight') this.step(1, event.shiftKey);
    else if (event.key === 'ArrowLeft') this.step(-1, event.shiftKey);
    else return;
    event.preventDefault();
  }

  get isPlaying(): boolean {
    return this.lastFrameAt !== undefined;
  }

  play(isOn: boolean): void {
    if (isOn === (this.lastFrameAt !== undefined)) return;
    const button = findPart(this.controls, 'play');
    button.classList.toggle('playing', isOn);
    button.setAttribute('aria-label', isOn ? 'Pause' : 'Play');
    this.lastFrameAt = isOn ? performance.now() : undefined;
    if (!isOn) {
      // Views skip some work during playback.
      this.show(this.moment, false);
      return;
    }
    if (this.moment >= this.durationTicks) this.moment = 0;
    requestAnimationFrame(() => {
      this.advanceFrame();
    });
  }

  private advanceFrame(): void {
    if (this.lastFrameAt === undefined) return;
    const now = performance.now();
    const seconds = (now - this.lastFrameAt) / 1000;
    this.lastFrameAt = now;
    this.show(this.moment + seconds * this.ticksPerSecond, false);
    if (this.moment >= this.durationTicks) {
      this.play(false);
      return;
    }
    requestAnimationFrame(() => {
      this.advanceFrame();
    });
  }
}

/** Reads a time as the viewer or a scenario writes it. A bare number is in seconds, or else in ticks. */
function parseTick(text: string, tickMicros: number | undefined): number | undefined {
  const literal = text.trim().replace(/^tick (.*)/, '$1 ticks');
  const time = parseTime(literal) ?? parseTime(`${literal} ${tickMicros ? 's' : 'ticks'}`);
  if (time === undefined) return undefined;
  return 'ticks' in time
    ? Math.floor(time.ticks)
    : tickMicros && Math.floor(time.micros / tickMicros);
}
