import '../../../support/all-trials';
import './merkle-tree.test';
