/** Copies the times that jest has measured (the first argument) into a file of recorded times. */

import { existsSync, writeFileSync } from 'node:fs';
import { formatTimes, readTimes, withMeasured } from './times';

const [measured, file] = process.argv.slice(2) as [string, string];
const times = [...withMeasured(readTimes(file), readTimes(measured))];
writeFileSync(file, formatTimes(new Map(times.filter(([path]) => existsSync(path)))));
