import '../../symptoms/symptoms.test.js';
import { oneAtATime } from './machine-lock.js';

oneAtATime();
