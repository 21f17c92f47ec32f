/** Loaded before a test file, this runs its property tests with their full trial counts. */

import { trials } from './trials';

trials.share = 1;
