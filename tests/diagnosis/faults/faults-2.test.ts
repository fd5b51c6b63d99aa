import { testShareOfFaults } from './judge-share.js';

testShareOfFaults(1, 2);
