/** Bugs in SWIM that only permanent crashes, leaves or repeated faults expose. */

import type { PlantedBug } from './planted-bug';

const scenario = 'bench/search/planted/membership.yaml';

export const MEMBERSHIP_BUGS: readonly PlantedBug[] = [
  {
    name: 'suspicion timer not reset',
    effect: 'After one suspicion expires, the timer is not set for the remaining suspects.',
    scenario,
    file: 'membership/swim/suspicion-timer.ts',
    right: '    if (!this.isEmpty) this.setTimer(this.firstDeadline);\n',
    wrong: '',
  },
  {
    name: 'leave is final',
    effect: 'A member that left gracefully is never admitted again.',
    scenario,
    file: 'membership/swim/member-states.ts',
    right: 'if (incarnation <= known) return;',
    wrong: 'if (incarnation <= known || members.stateAt(index) === LEFT) return;',
  },
  {
    name: 'probing never resumes',
    effect: 'A node that has once been alone in its view never probes again.',
    scenario,
    file: 'membership/swim/prober.ts',
    right: 'this.isRunning = this.target !== NO_TARGET;\n    if (this.isRunning)',
    wrong: 'if (this.target !== NO_TARGET)',
  },
];
