/** Import this before a test file to run its property tests with their full trial counts. */

import { trials } from './trials';

trials.share = 1;
