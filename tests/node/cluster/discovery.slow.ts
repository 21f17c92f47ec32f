import '../../support/all-trials';
import './discovery.test';
