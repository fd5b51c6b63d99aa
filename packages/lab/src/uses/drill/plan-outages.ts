import { groupBy, uniq } from 'es-toolkit';
import type { LabSpec } from '../../topology/spec.js';
import type { Spec } from './drill-specs.js';
import { type Member, membersOf } from './reach.js';
import type { Outage, OutageKind } from './report.js';

/** The ways in which a provider can fail, each with the word for the heading of its column. */
const PROVIDER_OUTAGES = [
  { kind: 'provider', word: 'down' },
  { kind: 'provider-429', word: '429' },
  { kind: 'provider-hang', word: 'hangs' },
] as const;

export const OUTAGE_KINDS: readonly OutageKind[] = [...PROVIDER_OUTAGES.map(({ kind }) => kind), 'node', 'mysql', 'redis'];

/**
 * Lists the outages of a drill: three for each provider server that the specs can reach, one for each drilled node, and one for each store.
 * @example One node, and a route over only `alpha`: `alpha down`, `alpha 429`, `alpha hangs`, `a node down`, `Redis down`, `MySQL down`.
 */
export function planOutages(lab: LabSpec, nodes: readonly string[], specs: readonly Spec[]): readonly Outage[] {
  const members = nodes.flatMap((node) => specs.flatMap((spec) => membersOf(lab, node, spec)));
  // An upstream is the lab's fake server behind a provider. Several provider ids may share one, and then they fail together.
  const upstreams = Object.keys(groupBy(members, ({ upstream }) => upstream));
  return [
    ...upstreams.flatMap((upstream) => outagesOfUpstream(upstream, members)),
    ...nodes.map((node) => outageOfNode(node, nodes.length)),
    { name: 'Redis down', kind: 'redis', target: '', fault: 'redis-down' },
    { name: 'MySQL down', kind: 'mysql', target: '', fault: 'mysql-down' },
  ];
}

function outagesOfUpstream(target: string, members: readonly Member[]): readonly Outage[] {
  const name = displayNameOf(target, members);
  return PROVIDER_OUTAGES.map(({ kind, word }) => ({ name: `${name} ${word}`, kind, target, fault: `outage-${kind}:${target}` }));
}

/**
 * Names an upstream after its provider ids. If such an id means another server on another node, the upstream's own name is used instead.
 * @example The providers `alpha` and `beta` share one server, so its name is `alpha+beta`.
 */
function displayNameOf(upstream: string, members: readonly Member[]): string {
  const ownMembers = members.filter((member) => member.upstream === upstream);
  const providers = uniq(ownMembers.map(({ provider }) => provider));
  const isAmbiguous = members.some((member) => providers.includes(member.provider) && member.upstream !== upstream);
  return isAmbiguous ? upstream : providers.join('+');
}

/** If only one node is drilled, it stands for all nodes, so the heading does not name it. */
function outageOfNode(target: string, drilledNodeCount: number): Outage {
  const name = drilledNodeCount === 1 ? 'a node down' : `node ${target} down`;
  return { name, kind: 'node', target, fault: `outage-node:${target}` };
}
