import '../../../support/all-trials';
import './stale-read-detector.test';
