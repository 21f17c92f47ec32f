import '../support/all-trials';
import './valid-scenarios.test';
