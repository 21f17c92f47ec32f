import '../../../support/all-trials';
import './swim-cluster.test';
