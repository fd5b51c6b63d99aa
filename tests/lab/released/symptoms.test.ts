import { testSymptoms } from '../../symptoms/support/test-symptoms.js';
import { oneAtATime } from './machine-lock.js';

oneAtATime();
testSymptoms({ engine: 'native', nodeKind: 'real' });
