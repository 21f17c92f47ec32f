import '../../../support/all-trials';
import './replica-tracker.integration';
