import '../../support/all-trials';
import './hybrid-clock.test';
