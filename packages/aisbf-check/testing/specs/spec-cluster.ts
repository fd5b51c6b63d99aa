import { readFileSync } from 'node:fs';
import { parseCluster } from '../../src/cluster-file/load.js';

export const SPEC_CLUSTER_TEXT = readFileSync(new URL('aisbf-check.yaml', import.meta.url), 'utf8');
export const SPEC_CLUSTER_ENV = { TOKEN: 'token-of-a-test' };

/** The cluster for unit tests of spec files. It has 2 nodes, a balancer, MySQL, Redis, and identities of every kind. */
export const specCluster = parseCluster(SPEC_CLUSTER_TEXT, { file: 'aisbf-check.yaml', env: SPEC_CLUSTER_ENV, readFile: () => '' });
