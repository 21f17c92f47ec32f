/** What a student's code did that lost the points of one test. */
export interface Mistake {
  /** One or more complete sentences. */
  readonly text: string;
  /** The ID of the event at which to show the student's source, if there is one. */
  readonly event: number | undefined;
}
