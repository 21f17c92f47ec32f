import '../../../support/all-trials';
import './paxos.test';
