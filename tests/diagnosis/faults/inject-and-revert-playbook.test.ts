import { eachComesAndGoes } from './inject-and-revert.js';

eachComesAndGoes('playbook');
