import '../support/all-trials';
import './failures.test';
