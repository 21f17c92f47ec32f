import '../../support/all-trials';
import './written-logs.test';
