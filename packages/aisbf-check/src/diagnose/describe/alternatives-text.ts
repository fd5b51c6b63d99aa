import type { Suspect } from '../../model/finding.js';
import { briefly } from './suspect-names.js';

type Alternative = readonly Suspect[];

const isNodeGroup = (suspects: Alternative): boolean => suspects.length > 1 && suspects.every(({ factor }) => factor === 'node');

function summarizeNodeGroups(groups: readonly Alternative[]): string {
  const [first = []] = groups;
  const isInEveryGroup = (node: string): boolean => groups.every((group) => group.some(({ level }) => level === node));
  const shared = first.map(({ level }) => level).filter(isInEveryGroup);
  return shared.length === 0 ? 'a group of nodes' : `a group of nodes that includes ${briefly(shared)}`;
}

/**
 * Lists the other sets of suspects that could explain a finding. A list of several node groups would not help the reader, so they are
 * replaced by what they have in common, at the position of the first.
 */
export function describeAlternatives(alternatives: readonly Alternative[], format: (suspects: Alternative) => string): string {
  const nodeGroups = alternatives.filter(isNodeGroup);
  const texts = alternatives.map((suspects) =>
    nodeGroups.length > 1 && isNodeGroup(suspects) ? summarizeNodeGroups(nodeGroups) : format(suspects),
  );
  return [...new Set(texts)].join(', or ');
}
