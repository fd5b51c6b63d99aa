import type { Suspect } from '../../model/finding.js';
import { joinNamesShort } from './suspect-names.js';

/** The components that one possible explanation of a finding blames. */
type Alternative = readonly Suspect[];

const isNodeGroup = (suspects: Alternative): boolean => suspects.length > 1 && suspects.every(({ factor }) => factor === 'node');

function summarizeNodeGroups(groups: readonly Alternative[]): string {
  const [first = []] = groups;
  const isInEveryGroup = (nodeId: string): boolean => groups.every((group) => group.some(({ level }) => level === nodeId));
  const shared = first.map(({ level }) => level).filter(isInEveryGroup);
  return shared.length === 0 ? 'a group of nodes' : `a group of nodes that includes ${joinNamesShort(shared)}`;
}

/** Several groups of nodes would be hard to read, so they are merged into one phrase. */
export function describeAlternatives(alternatives: readonly Alternative[], format: (suspects: Alternative) => string): string {
  const nodeGroups = alternatives.filter(isNodeGroup);
  const texts = alternatives.map((suspects) =>
    nodeGroups.length > 1 && isNodeGroup(suspects) ? summarizeNodeGroups(nodeGroups) : format(suspects),
  );
  return [...new Set(texts)].join(', or ');
}
