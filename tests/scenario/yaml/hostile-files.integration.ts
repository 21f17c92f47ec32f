import { testHostileFiles } from './hostile-files';

testHostileFiles(200, 'every fuzzed file is parsed or rejected with a well-formed error');
