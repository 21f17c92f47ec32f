import '../../support/all-trials';
import './explanation.integration';
