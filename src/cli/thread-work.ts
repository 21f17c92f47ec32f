/** Entry point of worker threads; lists the kinds of work that they can do. */

import { comparing } from './comparison-runs';
import { searching } from './search-runs';
import { serveThread } from './threads';

export function serve(): void {
  serveThread([comparing, searching]);
}
