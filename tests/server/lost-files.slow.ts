import { describeLostFiles } from './support/lost-files';

describeLostFiles('log', ['snapshot', 'log', 'node.json']);
