import '../support/all-trials';
import './read-history.test';
