import '../../../support/all-trials';
import './log.integration';
