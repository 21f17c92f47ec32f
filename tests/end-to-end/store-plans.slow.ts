import { testStorePlans } from './store-plans';

testStorePlans(10_000);
