/**
 * Mistakes of kinds that real systems had, each a change of one place in the node's code that `make test` does not
 * notice: whoever writes a test that does takes the mistake off the list.
 */

import { CLOCK_BUGS } from './clock-bugs';
import { CLUSTER_BUGS } from './cluster-bugs';
import type { PlantedBug } from './planted-bug';

export const PLANTED_BUGS: readonly PlantedBug[] = [
  ...CLOCK_BUGS,
  ...CLUSTER_BUGS,
  {
    name: 'tombstone not stored yet',
    effect: 'A replica says that it has a tombstone, which it loses if the power fails.',
    file: 'store/replica/tombstone-gc.ts',
    right: '      } else this.replica.onCopy(from, key, record);',
    wrong:
      '      } else {\n        this.replica.onCopy(from, key, record);\n        held.push({ key, version });\n      }',
  },
  {
    name: 'deleted again',
    effect: 'A second tombstone is forgotten when the first one was to be, though not all have it.',
    file: 'store/replica/tombstone-gc.ts',
    right: '    this.steps.delete(key);\n    this.toldAt.delete(key);\n',
    wrong: '    this.steps.delete(key);\n',
  },
  {
    name: 'late order to forget',
    effect: 'What was written since the tombstone is forgotten in its place.',
    file: 'store/replica/tombstone-gc.ts',
    right:
      'const isIt = stored?.deleted === true && compareVersions(stored.version, version) === 0;',
    wrong: 'const isIt = stored !== undefined && compareVersions(stored.version, version) >= 0;',
  },
  {
    name: 'offer answered too soon',
    effect: 'A replica says that it has the newer version of a key while it is still storing it.',
    file: 'store/repair/stabilizer.ts',
    right: 'replica.get(key);\n      if (stored === undefined || ',
    wrong: "replica.get(key) && replica['latest'](key);\n      if (stored === undefined || ",
  },
  {
    name: 'older copy streamed',
    effect: 'A newcomer takes a key for had of which it has something older.',
    file: 'store/streaming/sessions.ts',
    right: 'return stored !== undefined && compareVersions(stored.version, version) >= 0;',
    wrong: 'return stored !== undefined && compareVersions(version, version) >= 0;',
  },
  {
    name: 'any copy will do',
    effect: 'A newcomer no longer waits for a key once some copy of it has come, be it older.',
    file: 'store/streaming/sessions.ts',
    right: 'if (version === undefined || !this.isHere(key, version)) continue;',
    wrong: 'if (version === undefined) continue;',
  },
  {
    name: 'newer tombstone forgotten',
    effect: 'A late order to forget a tombstone removes a newer one.',
    file: 'store/replica/tombstone-gc.ts',
    right:
      'const isIt = stored?.deleted === true && compareVersions(stored.version, version) === 0;',
    wrong:
      'const isIt = stored?.deleted === true && compareVersions(stored.version, version) >= 0;',
  },
  {
    name: 'late removal',
    effect: 'A removal that did not fit is written after what came since, and undoes it.',
    file: 'storage/wal-storage.ts',
    right: '[...this.stuck, ...this.takeGroup()]',
    wrong: '[...this.takeGroup(), ...this.stuck]',
  },
  {
    name: 'second refusal',
    effect: 'What is to be removed while an earlier removal waits for room is never removed.',
    file: 'storage/wal-storage.ts',
    right: '      this.stuck = changes.filter(({ record }) => record === undefined);',
    wrong:
      '      if (this.stuck.length === 0) this.stuck = changes.filter(({ record }) => record === undefined);',
  },
  {
    name: 'one removal of a batch',
    effect: 'Of several removals that did not fit one is tried again.',
    file: 'storage/wal-storage.ts',
    right: '      this.stuck = changes.filter(({ record }) => record === undefined);',
    wrong: '      this.stuck = changes.filter(({ record }) => record === undefined).slice(0, 1);',
  },
  {
    name: 'given up with others',
    effect: 'Of what waits behind a write that did not fit all but one is given up.',
    file: 'storage/wal-storage.ts',
    right: '      this.stuck = changes.filter(({ record }) => record === undefined);',
    wrong:
      '      this.waiting = this.waiting.slice(0, 1);\n      this.stuck = changes.filter(({ record }) => record === undefined);',
  },
  {
    name: 'refusals untold',
    effect: 'Of many writes that did not fit together some are never answered.',
    file: 'storage/wal-storage.ts',
    right:
      '      for (const { token, record } of changes) {\n        if (record !== undefined) this.listener.done(token, false);',
    wrong:
      '      for (const { token, record } of changes.slice(0, 3)) {\n        if (record !== undefined) this.listener.done(token, false);',
  },
  {
    name: 'one of two that wait',
    effect: 'Of two requests that wait for a write of their key one is forgotten.',
    file: 'store/replica/replica.ts',
    right: '      this.waiting.set(request, askers);\n      coming.then.push((stored)',
    wrong: '      this.waiting.set(request, askers);\n      coming.then.splice(0, 1, (stored)',
  },
  {
    name: 'lost wake-up',
    effect: 'Of many that wait for a write only the first few go on.',
    file: 'store/replica/replica.ts',
    right: 'const goOn of then)',
    wrong: 'const goOn of then.slice(0, 3))',
  },
  {
    name: 'time zero',
    effect: 'A stamp of time 0 is taken for none, so that each attempt is another write.',
    file: 'store/coordinator/coordinator.ts',
    right: 'compareVersions(options.version, NO_VERSION) > 0',
    wrong: 'options.version.timestamp > 0',
  },
  {
    name: 'asked again while storing',
    effect: 'A replica that is asked again answers by what it is still storing.',
    file: 'store/replica/tombstone-gc.ts',
    right: 'this.replica.get(key);\n      // A copy',
    wrong: "this.replica['latest'](key);\n      // A copy",
  },
  {
    name: 'bytes not counted',
    effect:
      'Removals that are tried again do not count in the length of the log, which is later cut too short.',
    file: 'storage/wal-storage.ts',
    right: 'this.logBytes += bytes;',
    wrong: 'if (changes.length > this.stuck.length) this.logBytes += bytes;',
  },
  {
    name: 'numbers used twice',
    effect:
      'Removals that are tried again alone are not counted, and the log has their numbers twice.',
    file: 'storage/wal-storage.ts',
    right: 'this.number += entries.length;',
    wrong: 'if (changes.length > this.stuck.length) this.number += entries.length;',
  },
  {
    name: 'newer write forgotten',
    effect:
      'A write that is refused takes with it the note of a newer one, so that an older one may follow that in the log.',
    file: 'store/replica/replica.ts',
    right: 'if (this.accepted.get(key) === write)',
    wrong: 'if (!stored || this.accepted.get(key) === write)',
  },
  {
    name: 'no hints left',
    effect: 'A hint that did not fit ends the node if nothing is kept for its replica any more.',
    file: 'store/repair/hinted-handoff.ts',
    right: 'const records = this.hints.get(home)?.records;',
    wrong: 'const { records } = this.hints.get(home)!;',
  },
];
