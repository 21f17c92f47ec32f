import '../../support/all-trials';
import './hostile-logs.test';
