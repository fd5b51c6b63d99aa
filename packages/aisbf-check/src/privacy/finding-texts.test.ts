import { expect, test } from 'vitest';
import { runOf, specFailsOn, storedGate } from '../../testing/stored/incidents.js';
import { shareableTexts } from './finding-texts.js';
import { publicFactsOf, TEXT_REMOVED } from './public-facts.js';

/** Returns the titles of a failed spec that the second diagnosis lacks. */
function titlesOf(name: string, isNamePublic: boolean) {
  const original = runOf({ spec: { name }, edits: [specFailsOn({ node: 'aisbf-2' })] });
  const shareable = storedGate('healthy');
  const facts = publicFactsOf((isNamePublic ? original : shareable).view.record);
  const { findings } = original.document;
  return findings.map((finding) => shareableTexts(finding, finding.culprits, undefined, { original, shareable, facts }).title);
}

test.each(['returns and refunds', 'returns, or refunds', 'says "sorry"', 'a very long name '.repeat(6)])(
  'a title keeps the spec %j',
  (name) => {
    expect(titlesOf(name, true)).toEqual([expect.stringContaining(`Spec "${name.slice(0, 70)}`)]);
  },
);

test('a title loses a text that is no public name', () => {
  expect(titlesOf('Erika and aisbf-1', false)).toEqual([`${TEXT_REMOVED} on aisbf-2`]);
});
