import '../support/all-trials';
import './shell-quote.test';
