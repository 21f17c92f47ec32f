import '../../support/all-trials';
import './reference-logs.test';
