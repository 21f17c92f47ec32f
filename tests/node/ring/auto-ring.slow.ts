import '../../support/all-trials';
import './auto-ring.test';
