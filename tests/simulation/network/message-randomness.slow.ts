import '../../support/all-trials';
import './message-randomness.test';
