import { readFileSync } from 'node:fs';
import { parseCluster } from '../../src/cluster-file/load.js';

export const SPEC_CLUSTER_TEXT = readFileSync(new URL('aisbf-check.yaml', import.meta.url), 'utf8');
export const SPEC_CLUSTER_ENV = { TOKEN: 'token-of-a-test' };

/** Two nodes, a balancer, both stores, and identities of every kind. */
export const specCluster = parseCluster(SPEC_CLUSTER_TEXT, { file: 'aisbf-check.yaml', env: SPEC_CLUSTER_ENV, readFile: () => '' });
