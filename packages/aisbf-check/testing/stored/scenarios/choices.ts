import {
  AUTHENTICATION_OFF_ON_THIRD,
  authenticationOffOn,
  declareAuthenticationOff,
  declareCacheInMysql,
  declareStickySessions,
  declareWorkers,
  separateSessionSecrets,
  servedBy,
  sessionKeptEvery,
  twoWorkersEach,
} from '../choices.js';
import { edited, type Scenario } from './scenario.js';

const PROCESSES = ['node-health', 'separate-processes', 'same-version'];
const ACCESS = ['node-health', 'identities', 'auth-matrix'];

/**
 * Diagnosis tests for set-ups that the cluster file does not declare, or that contradict it.
 * Each has a title, the expected finding, and the changes to a stored run that simulate the set-up.
 */
export const ofChoices: readonly Scenario[] = [
  edited('every node has undeclared workers', 'node-has-several-processes: everything *', { checks: PROCESSES, edits: twoWorkersEach() }),
  edited('one node has undeclared workers', 'node-has-several-processes: node aisbf-2', {
    checks: PROCESSES,
    edits: [servedBy('aisbf-1', [0]), servedBy('aisbf-2', [2, 3]), servedBy('aisbf-3', [4])],
  }),
  edited('a node has more workers than declared', 'node-has-several-processes: node aisbf-3', {
    checks: PROCESSES,
    cluster: (declared) => declareWorkers(declared, 2),
    edits: [...twoWorkersEach(), servedBy('aisbf-3', [4, 5, 6])],
  }),
  edited("a node with declared workers has the balancer's address", 'node-has-several-processes: node aisbf-3', {
    checks: PROCESSES,
    cluster: (declared) => declareWorkers(declared, 3),
    edits: [servedBy('aisbf-1', [0]), servedBy('aisbf-2', [1]), servedBy('aisbf-3', [0, 1, 2])],
  }),
  edited('authentication is declared off, and one node has it on', 'node-authentication-enabled: node aisbf-1', {
    record: AUTHENTICATION_OFF_ON_THIRD,
    checks: ACCESS,
    cluster: declareAuthenticationOff,
    edits: [authenticationOffOn('aisbf-2')],
  }),
  edited('authentication is declared off, and every node has it on', 'node-authentication-enabled: everything *', {
    checks: ACCESS,
    cluster: declareAuthenticationOff,
  }),
  edited('sessions are declared sticky, and the balancer takes turns', 'balancer-loses-sessions: entry balancer', {
    checks: ['node-health', 'dashboard-session'],
    cluster: declareStickySessions,
    edits: [separateSessionSecrets, ...sessionKeptEvery(3)],
  }),
  edited('the response cache is declared in MySQL, and every node has it in Redis', 'response-cache-not-in-mysql: everything *', {
    checks: ['node-health', 'shared-cache'],
    cluster: declareCacheInMysql,
  }),
];
