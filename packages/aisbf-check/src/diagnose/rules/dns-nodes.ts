import { escapeRegExp } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import { answerLimitOf, hostOf, nodeLabel, shortageOf } from '../../cluster-file/dns-names.js';
import { departedNodes } from '../../judge/departed-nodes.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { shellQuote } from '../../model/shell-quote.js';
import { describeFinding } from '../claims/describe-finding.js';
import type { Claim } from '../rule.js';

/** A node that is not in DNS gets no test case, so nothing else would show that it is missing. */
export function findingsOfMissingNodes({ dns = [] }: Cluster): readonly Finding[] {
  return dns.flatMap((name): readonly Finding[] => {
    const shortage = shortageOf(name);
    if (shortage === undefined) return [];
    const { id, url, addresses = [] } = name;
    const culprits: readonly Suspect[] = [{ factor: 'setting', level: id }];
    const facts = [addresses.length === 0 ? 'no node of this name was tested' : `only these were tested: ${addresses.join(', ')}`];
    const limit = answerLimitOf(name);
    return [
      {
        ...describeFinding({ id: 'nodes-missing', values: { shortage } }, culprits),
        ...(limit !== undefined && { firstCheck: `${limit}. Check that setting before you look for nodes that are not running.` }),
        culprits,
        evidence: { inside: { failed: 0, of: 0 }, outside: { failed: 0, of: 0 }, facts },
        next: `getent ahosts ${shellQuote(hostOf(url))}`,
        checks: [],
        attribution: 'attributed',
        rivals: [],
        waived: null,
      },
    ];
  });
}

/** Some rules read the responses and not the results, so they would still blame a node that left. */
export function withoutClaimsOnDeparted({ record }: RunView, claims: readonly Claim[]): readonly Claim[] {
  const departed = departedNodes(record).map(({ id }) => id);
  return claims.filter(({ finding: { culprits } }) => {
    const nodes = culprits.filter(({ factor }) => factor === 'node');
    return nodes.length === 0 || nodes.some(({ level }) => !departed.includes(level));
  });
}

export const dnsNodeOf = ({ nodes }: Cluster, { factor, level }: Suspect) =>
  nodes.find((node) => factor === 'node' && node.id === level && node.dns !== undefined);

/** The id of a node of a DNS name is only its position, so a finding shows the node's address too. */
export function withNodeAddresses(cluster: Cluster, finding: Finding): Finding {
  const blamed = finding.culprits.flatMap((suspect) => dnsNodeOf(cluster, suspect) ?? []);
  const [first] = blamed;
  if (first === undefined) return finding;
  const mention = new RegExp(`(?<![\\w-])${escapeRegExp(first.id)}(?![\\w'-])`);
  const title = blamed.length === 1 ? finding.title.replace(mention, () => nodeLabel(first)) : finding.title;
  const addresses = title === finding.title ? [blamed.map(({ id, url }) => `${id} is ${hostOf(url)}`).join(', ')] : [];
  return { ...finding, title, evidence: { ...finding.evidence, facts: [...finding.evidence.facts, ...addresses] } };
}
