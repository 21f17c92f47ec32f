import '../../../support/all-trials';
import './sessions.test';
