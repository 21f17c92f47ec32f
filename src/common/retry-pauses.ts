/** The pauses between the attempts of `eventually`. Generated faults leave time for the longest. */
export const PAUSE_MS = { first: 10, longest: 500 };
