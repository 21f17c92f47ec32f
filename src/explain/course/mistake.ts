/** What a student's code did wrong in one test of the course. */

import type { Clues } from '../table/focus';

export interface Mistake {
  readonly text: string;
  /** What its table shows. The first event is the one whose handler made the mistake, if there is one. */
  readonly clues: Clues;
}
