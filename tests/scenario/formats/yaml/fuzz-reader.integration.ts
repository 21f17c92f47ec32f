import { testHostileFiles } from './fuzz-reader';

testHostileFiles(200, 'every fuzzed file is parsed or rejected with a well-formed error');
