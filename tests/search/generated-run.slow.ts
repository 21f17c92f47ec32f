import '../support/all-trials';
import './generated-run.test';
