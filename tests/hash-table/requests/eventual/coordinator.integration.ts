import '../../../support/all-trials';
import './coordinator.test';
