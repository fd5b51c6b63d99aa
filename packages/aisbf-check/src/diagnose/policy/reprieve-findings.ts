import type { Cluster, Waiver } from '../../cluster-file/cluster.js';
import { didYouMean } from '../../model/did-you-mean.js';
import type { Finding } from '../../model/finding.js';
import { describeFinding } from '../claims/describe-finding.js';
import type { NamedFinding } from '../claims/named-finding.js';
import { catalogue, findDefinition } from '../findings/catalogue.js';
import { currentFindingId } from './finding-aliases.js';

function reprieveFinding(named: NamedFinding, about: string, facts: readonly string[], next = ''): Finding {
  return {
    ...describeFinding(named, []),
    culprits: [],
    about,
    evidence: { inside: { failed: 0, of: 0 }, outside: { failed: 0, of: 0 }, facts },
    next,
    checks: [],
    attribution: 'attributed',
    rivals: [],
    waived: null,
  };
}

function unknownIdHint(id: string): readonly string[] {
  if (findDefinition(currentFindingId(id)) !== undefined) return [];
  const knownIds = catalogue.map((finding) => finding.id);
  return [`no finding has the id ${id}${didYouMean(id, knownIds)}`];
}

function waiverFinding(named: NamedFinding, { finding, culprits, specs = [], expectations = [], expires, reason }: Waiver): Finding {
  const about = [finding, ...culprits.toSorted(), ...specs, ...expectations].join(' ');
  const scope = culprits.length === 0 ? '' : ` for ${culprits.join(', ')}`;
  const facts = [`it waives "${finding}"${scope} until ${expires}: ${reason}`, ...unknownIdHint(finding)];
  return reprieveFinding(named, about, facts, `aisbf-check explain ${finding}`);
}

export const findingOfExpiredWaiver = (waiver: Waiver): Finding =>
  waiverFinding({ id: 'waiver-expired', values: { finding: waiver.finding, date: waiver.expires, reason: waiver.reason } }, waiver);

export const findingOfUnusedWaiver = (waiver: Waiver): Finding =>
  waiverFinding({ id: 'waiver-unused', values: { finding: waiver.finding } }, waiver);

export function findingsOfExpiredDrains({ nodes }: Cluster): readonly Finding[] {
  return nodes.flatMap(({ id, expiredDrain }) => {
    if (expiredDrain === undefined) return [];
    const { expires, reason } = expiredDrain;
    const named: NamedFinding = { id: 'waiver-expired', variant: 'drain', values: { node: id, date: expires } };
    return reprieveFinding(named, `drain ${id}`, [`${id} is tested again; it was drained for: ${reason}`]);
  });
}
