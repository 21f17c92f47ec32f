import { sweep } from '../support/trials';
import { describeLostFiles } from './support/lost-files';

describeLostFiles('log', ['snapshot', 'log', 'node.json'], sweep);
