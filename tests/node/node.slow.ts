import '../support/all-trials';
import './node.integration';
