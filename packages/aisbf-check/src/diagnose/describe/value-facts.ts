import { uniqBy } from 'es-toolkit';
import { dataStrings } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { differencesOf, isOfSetting } from '../resolve/laws/what-works.js';
import type { Claim } from '../rule.js';
import { joinNamesShort } from './suspect-names.js';

const MAX_DIFFERENCES = 4;

/** Turns a line of a structural diff, such as `~ a.b: 1 -> 2`, into one that says which nodes have which value. */
function valuesIn(line: string, nodes: string, otherNodes: string): string {
  const text = line.slice('~ '.length);
  if (line.startsWith('- ')) return `${text} on ${otherNodes}, not on ${nodes}`;
  if (line.startsWith('+ ')) return `${text} on ${nodes}, not on ${otherNodes}`;
  return line.startsWith('~ ') ? text.replace(/ -> (.*)$/s, (_, value) => ` on ${otherNodes}, ${value} on ${nodes}`) : line;
}

export function valueFacts(view: RunView, claim: Claim): readonly string[] {
  const all = differencesOf(view, claim);
  const differences = all.some(isOfSetting) ? all.filter(isOfSetting) : all;
  const sidesOf = (testCase: JudgedCase) => [dataStrings(testCase, 'nodes'), dataStrings(testCase, 'comparedWith')].map(joinNamesShort);
  const lines = uniqBy(differences, (testCase) => `${testCase.cell.part} ${sidesOf(testCase).toSorted()}`).flatMap((testCase) => {
    const [nodes = '', otherNodes = ''] = sidesOf(testCase);
    return dataStrings(testCase, 'diff').map((line) => `${testCase.cell.part}: ${valuesIn(line, nodes, otherNodes)}`);
  });
  return lines.length <= MAX_DIFFERENCES ? lines : [...lines.slice(0, MAX_DIFFERENCES), 'further values differ'];
}
