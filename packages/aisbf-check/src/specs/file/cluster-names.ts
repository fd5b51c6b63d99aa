import type { Cluster } from '../../cluster-file/cluster.js';
import { didYouMean } from '../../model/did-you-mean.js';
import { NOBODY, type SpecTargets, type StepTargets } from '../../model/spec.js';
import type { Field } from './field.js';

const BALANCER = 'balancer';
const MAX_LISTED_NAMES = 10;

function suggest(written: string, names: readonly string[]): string {
  const listed = names
    .slice(0, MAX_LISTED_NAMES)
    .map((name) => `"${name}"`)
    .join(', ');
  return didYouMean(written, names) || `; use one of ${listed}${names.length > MAX_LISTED_NAMES ? ', ...' : ''}`;
}

function readNames(field: Field, problemOf: (name: string) => string | undefined): readonly string[] {
  const names = new Set<string>();
  for (const item of field.items) {
    if (typeof item.value !== 'string') continue;
    const problem = names.has(item.value) ? `"${item.value}" is listed twice` : problemOf(item.value);
    if (problem === undefined) names.add(item.value);
    else item.fail(problem);
  }
  return [...names];
}

const accountsOf = ({ identities, dashboards = [] }: Cluster) => [...identities, ...dashboards];

export const usernameOf = (identity: string, cluster: Cluster): string | undefined =>
  accountsOf(cluster).find(({ id }) => id === identity)?.username;

export function readIdentities(field: Field, cluster: Cluster): readonly string[] {
  const validNames = [...accountsOf(cluster).map(({ id }) => id), NOBODY];
  const adviceFor = (name: string): string =>
    validNames.length > 1
      ? suggest(name, validNames)
      : `; add it under identities in the cluster file, or write "${NOBODY}" to send no token`;
  return readNames(field, (name) => (validNames.includes(name) ? undefined : `no identity has the id "${name}"${adviceFor(name)}`));
}

/** The nodes of a DNS name are not known yet, so the word `nodes` stays in the list. */
const allNodes = ({ nodes, dns }: Cluster): readonly string[] => (dns === undefined ? nodes.map(({ id }) => id) : ['nodes']);

/**
 * Reads the targets in an `on` key. Within a list, such as `[nodes, balancer]`, `nodes` is expanded to the ids of all nodes.
 * @param keywords the words that are allowed besides node ids, `nodes` and `balancer`. A keyword must be the only target.
 */
function readTargets(field: Field, cluster: Cluster, keywords: readonly string[]): readonly string[] {
  const nodeIds = cluster.nodes.map(({ id }) => id);
  const validNames = [...keywords, 'nodes', BALANCER, ...nodeIds];
  const hasBalancer = cluster.entry !== undefined;
  const names = readNames(field, (name) => {
    if (nodeIds.includes(name)) return undefined;
    if (name === BALANCER && !hasBalancer) return 'the cluster file declares no balancer; add entry there';
    if (keywords.includes(name) && field.items.length > 1) return `"${name}" cannot be combined with other targets`;
    if (validNames.includes(name)) return undefined;
    if (name === 'same' || name === 'others') return `"${name}" refers to the node of the first step, so only a later step can use it`;
    if (cluster.dns?.some(({ id }) => id === name)) return `${name} is a DNS name; write nodes, or ${name}-1 for one of its nodes`;
    return `no node has the id "${name}"${suggest(name, validNames)}`;
  });
  if (names.length <= 1) return names;
  const expanded = names.flatMap((name) => (name === 'nodes' ? allNodes(cluster) : [name]));
  return [...new Set(expanded)];
}

export function readSpecTargets(field: Field, cluster: Cluster): SpecTargets {
  const names = readTargets(field, cluster, ['all']);
  const [first = 'all'] = names;
  return first === 'all' || first === 'nodes' ? first : names;
}

export function readStepTargets(field: Field, cluster: Cluster): StepTargets {
  const names = readTargets(field, cluster, ['same', 'others', 'all']);
  const [first = 'same'] = names;
  if (first === 'all') {
    const hasBalancer = cluster.entry !== undefined;
    return hasBalancer ? [...allNodes(cluster), BALANCER] : 'nodes';
  }
  return first === 'same' || first === 'others' || first === 'nodes' ? first : names;
}
