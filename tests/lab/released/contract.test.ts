import '../../contract/contract.test.js';
import '../../contract/verify.test.js';
