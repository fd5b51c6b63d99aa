import { dockerEngine } from '../../packages/lab/src/docker/docker-engine.js';
import { testSymptoms } from './support/test-symptoms.js';

// CI fails without Docker, so there the symptoms always run in containers.
testSymptoms({ engine: (await dockerEngine.available()) === true ? 'docker' : 'native' });
