import { testShareOfFaults } from './judge-share.js';

testShareOfFaults(0, 2);
