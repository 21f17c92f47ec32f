/** Grades a dbg.log against the course rubric. */

import type { LogEntry } from '../dbg-log';
import type { Rubric } from '../../scenario/model/scenario';
import { MembershipGrader } from './membership-rubric';
import type { RubricRow } from './rubric-row';
import { StoreGrader } from './store-rubric';

/** A log's grade: one row per test, the total `points` earned, and the maximum possible in `of`. */
export interface Grade {
  readonly rows: readonly RubricRow[];
  readonly points: number;
  readonly of: number;
}

/** The parts of a course scenario that grading depends on. */
export interface GradedScenario {
  readonly rubric: Rubric;
  readonly cluster: { readonly nodes: number };
}

/** Grades a log incrementally. Call `add` with each log entry in order, then call `grade`. */
export class Grader {
  private readonly grader: MembershipGrader | StoreGrader;

  constructor({ rubric, cluster }: GradedScenario) {
    this.grader =
      rubric.part === 'membership'
        ? new MembershipGrader(rubric, cluster.nodes)
        : new StoreGrader(rubric.test);
  }

  add(entry: LogEntry): void {
    this.grader.add(entry);
  }

  grade(): Grade {
    const rows = this.grader.rows();
    const points = rows.reduce((sum, graded) => sum + graded.points, 0);
    const of = rows.reduce((sum, graded) => sum + graded.of, 0);
    return { rows, points, of };
  }
}
