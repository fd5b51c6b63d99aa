import { testInjectAndRevert } from './inject-and-revert.js';

testInjectAndRevert('playbook');
