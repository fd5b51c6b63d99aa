import type { Suspect } from '../../model/finding.js';

export const nodeSuspect = (level: string): Suspect => ({ factor: 'node', level });
export const settingSuspect = (level: string): Suspect => ({ factor: 'setting', level });
export const providerSuspect = (level: string): Suspect => ({ factor: 'provider', level });
export const balancerSuspect: Suspect = { factor: 'entry', level: 'balancer' };
export const mysqlSuspect: Suspect = { factor: 'store', level: 'mysql' };
/** The account with which the nodes log in to MySQL. */
export const nodesAccountSuspect = settingSuspect('database.mysql_user');
export const everything: Suspect = { factor: 'everything', level: '*' };
