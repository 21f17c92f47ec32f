/** `replay --until`: replays one node up to an event, and shows its state there. */

import { describeEventWithTime } from '../../../explain/format/describe-event';
import { escapeControlCharacters, InputError } from '../../../common/input-error';
import { type SimulationEvent, toSimulationEvent } from '../../../history/event';
import { EVENT_LEVELS } from '../../../history/history';
import { openRecordings } from '../../../inputs/recording-files';
import type { EventView } from '../../../host/base/events';
import { describeDifference } from '../../../recording/describe-difference';
import { type Origin, Playback } from '../../../recording/merge/playback';
import type { Recording } from '../../../recording/recording';
import { type Position, Replayer } from '../../../recording/replayer';
import { play, readRecordings } from '../../../run/sources/recorded';
import { driveCommand } from '../../runs/drive-command';
import { formatJson } from '../../terminal/json';
import { print, printProse, warn } from '../../terminal/terminal';
import { loadHistory } from './load-history';

/** Returns the ID of the last event at or before a position, in the history of one recording. */
export async function findEventAt(recording: Recording, { step, call }: Position): Promise<number> {
  const recordings = [recording];
  let found = 1;
  let isPast = false;
  const on = ({ id }: EventView) => {
    const { origin } = playback;
    if (origin === undefined) return;
    if (origin.step === step && origin.call <= call) found = id;
    isPast ||= origin.step > step;
  };
  const history = await loadHistory({ recordings, unreadable: [] }, []);
  const playback: Playback = new Playback(history, [{ kinds: EVENT_LEVELS.messages, on }]);
  await driveCommand(play(playback, () => isPast));
  return found;
}

/** Returns whether the replay matches the recording up to the event. */
export async function replayUntil(paths: readonly string[], id: number): Promise<boolean> {
  const { event, origin } = await findEvent(paths, id);
  const { recording } = origin.boot;
  const replayer = new Replayer(recording);
  await driveCommand(
    readRecordings([recording], replayer.reader, (steps) => {
      const left = origin.step - replayer.counts.inputs;
      return replayer.advance(Math.min(steps, left)) || left <= steps;
    }),
  );
  const inspector = await import('node:inspector');
  const what = describeEventWithTime(event, { faults: [], tickMicros: 1000 });
  const isReached = replayer.visitNextStep(origin.call, () => {
    const { id: node } = recording.header.options;
    printProse(escapeControlCharacters(`The state of ${node} just before ${what}:`));
    print(`${formatJson(replayer.inspect())}\n`);
    if (inspector.url() === undefined) return;
    warn(
      'Waiting for a debugger to attach. When execution pauses, step out to reach the node code.',
    );
    inspector.waitForDebugger();
    // eslint-disable-next-line no-debugger -- pausing here is the purpose of --until
    debugger;
  });
  if (isReached) return true;
  printProse(escapeControlCharacters(`${recording.file.path} differs before event ${id}:`));
  for (const line of describeDifference(replayer.difference!)) printProse(`  ${line}`);
  return false;
}

async function findEvent(paths: readonly string[], id: number) {
  const found: { event?: SimulationEvent; origin?: Origin | undefined } = {};
  const on = (view: EventView) => {
    if (view.id !== id) return;
    found.event = toSimulationEvent(view);
    found.origin = playback.origin;
  };
  const history = await loadHistory(openRecordings(paths), paths);
  const playback: Playback = new Playback(history, [{ kinds: EVENT_LEVELS.messages, on }]);
  await driveCommand(play(playback, () => found.event !== undefined));
  const { event, origin } = found;
  if (event !== undefined && origin !== undefined) return { event, origin };
  throw new InputError(
    '--until',
    event === undefined
      ? `there is no event ${id}: the recordings have ${playback.log.count} events`
      : `event ${id} happened outside the recordings; choose another event`,
  );
}
