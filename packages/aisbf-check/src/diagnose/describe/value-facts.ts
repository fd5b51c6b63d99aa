import { compact } from 'es-toolkit';
import type { RunView } from '../../judge/run-view.js';
import { joinNamesShort } from '../phrases/suspect-names.js';
import type { Claim } from '../rule.js';
import { type Side, type ValueDifference, valueDifferencesOf } from './value-differences.js';

const MAX_DIFFERENCES = 4;

const describeSide = ({ nodes, value }: Side): string => `${value ?? 'missing'} on ${joinNamesShort(nodes)}`;

/** Says which nodes have which value: `rotation agent: spare/gpt has weight 5 on n1 and n3, 50 on n2`. */
function factOf({ item, path, member, sides: [own, other] }: ValueDifference): string {
  const label = compact([item, path]).join('.');
  if (own.value === undefined && other.value === undefined) return `${label}: the same values, but reordered or repeated`;
  const values = (other.value === undefined ? [own, other] : [other, own]).map(describeSide).join(', ');
  return member === undefined ? `${label}: ${values}` : `rotation ${path}: ${member.provider}/${member.model} has weight ${values}`;
}

export function valueFacts(view: RunView, claim: Claim): readonly string[] {
  const lines = valueDifferencesOf(view, claim).map(factOf);
  return lines.length <= MAX_DIFFERENCES ? lines : [...lines.slice(0, MAX_DIFFERENCES), 'more values differ'];
}
