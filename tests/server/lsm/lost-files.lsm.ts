import { describeLostFiles } from '../support/lost-files';

describeLostFiles('lsm', [
  'table/\\d+\\.sst',
  'table/\\d+\\.blob',
  'table/CURRENT',
  'table/MANIFEST-\\d+',
  'table/OPTIONS-\\d+',
  'snapshot',
]);
