import { testCorruptFiles } from './corrupt-files';

testCorruptFiles(150);
