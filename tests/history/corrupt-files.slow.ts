import { testCorruptFiles } from './corrupt-files';

testCorruptFiles(100_000);
