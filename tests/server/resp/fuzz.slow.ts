import '../../support/all-trials';
import './fuzz.integration';
