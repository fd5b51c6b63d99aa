import { escapeRegExp } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import { answerLimitOf, hostOf, nodeLabel, shortageOf } from '../../cluster-file/dns-names.js';
import { departedNodes } from '../../judge/departed-nodes.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import { shellQuote } from '../../model/shell-quote.js';
import { describeFinding } from '../describe/describe-finding.js';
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

/**
 * The id of a node of a DNS name is only its position, which changes with each rollout. So a finding shows the node's address, and is
 * identified across runs by the name: `node pods-*`. A second equal finding in one run is about `node pods-*2`.
 */
export function withDnsNodes({ nodes, dns }: Cluster, findings: readonly Finding[]): readonly Finding[] {
  if (dns === undefined) return findings;
  const nodeOf = ({ factor, level }: Suspect) => nodes.find((node) => factor === 'node' && node.id === level && node.dns !== undefined);
  const counts = new Map<string, number>();
  return findings.map((finding) => {
    const blamed = finding.culprits.flatMap((suspect) => nodeOf(suspect) ?? []);
    const [first] = blamed;
    if (first === undefined) return finding;
    const subject = (suffix = ''): string =>
      suspectsName(
        finding.culprits.map((suspect) => {
          const node = nodeOf(suspect);
          return node === undefined ? suspect : { ...suspect, level: `${node.dns}-*${suffix}` };
        }),
      );
    const key = `${finding.id} ${subject()}`;
    const nth = (counts.get(key) ?? 0) + 1;
    counts.set(key, nth);
    const mention = new RegExp(`(?<![\\w-])${escapeRegExp(first.id)}(?![\\w'-])`);
    const title = blamed.length === 1 ? finding.title.replace(mention, () => nodeLabel(first)) : finding.title;
    const addresses = title === finding.title ? [blamed.map(({ id, url }) => `${id} is ${hostOf(url)}`).join(', ')] : [];
    const evidence = { ...finding.evidence, facts: [...finding.evidence.facts, ...addresses] };
    return { ...finding, title, about: subject(nth === 1 ? '' : String(nth)), evidence };
  });
}
