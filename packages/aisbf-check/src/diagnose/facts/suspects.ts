import type { Suspect } from '../../model/finding.js';

export const nodeSuspect = (nodeId: string): Suspect => ({ factor: 'node', level: nodeId });
export const settingSuspect = (settingName: string): Suspect => ({ factor: 'setting', level: settingName });
export const providerSuspect = (providerId: string): Suspect => ({ factor: 'provider', level: providerId });
/** The kind `entry` says how requests enter the cluster: directly at a node, or through the balancer. */
export const balancerSuspect: Suspect = { factor: 'entry', level: 'balancer' };
export const mysqlSuspect: Suspect = { factor: 'store', level: 'mysql' };
/** The account with which the nodes log in to MySQL. */
export const nodesAccountSuspect = settingSuspect('database.mysql_user');
export const wholeClusterSuspect: Suspect = { factor: 'everything', level: '*' };
