import '../../support/all-trials';
import './brute-force.test';
