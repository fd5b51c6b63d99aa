import { dockerEngine } from '../../packages/lab/src/docker/docker-engine.js';
import { testSymptoms } from './support/test-symptoms.js';

// CI fails without Docker, so there the symptoms always run in containers.
const usesDocker = process.env['AISBF_CHECK_SYMPTOMS_ENGINE'] !== 'native' && (await dockerEngine.available()) === true;
testSymptoms({ engine: usesDocker ? 'docker' : 'native' });
