import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { diagnosed } from '../../../packages/aisbf-check/testing/stored/diagnosed.js';
import { stored } from '../../../packages/aisbf-check/testing/stored/records.js';
import { readExpected } from '../../../tools/corpus/store.js';
import { drawSample, sampleText } from '../../support/sample.js';
import { scenarioSeed } from '../../support/scenario-seed.js';
import {
  findingsOf,
  nodesOf,
  renamed,
  summaryOf,
  suspectsIn,
  withFaultOnBoth,
  withOtherNodes,
  withoutPassingChats,
} from './changed-views.js';

const seed = scenarioSeed();
const namesIn = (...packs: readonly string[]) =>
  packs.flatMap((pack) => [...readExpected(join(import.meta.dirname, '../../../fixtures/corpus'), pack).keys()]);

const all = namesIn('node', 'others', 'balancer', 'mysql', 'redis', 'pairs');
const sample = drawSample(all, 8, seed);

describe(`stored records (${sampleText(sample.length, all.length, seed)})`, () => {
  test.each(sample)('renaming and reordering the nodes of %s changes only names', (name) => {
    const { view, findings } = diagnosed(stored(name));
    const names = new Map(nodesOf(view).map((node, index) => [node, `host${900 - index}`]));
    expect(summaryOf(findingsOf(withOtherNodes(view, names)))).toEqual(summaryOf(renamed(findings, names)));
  });

  test.each(sample)('withholding passing chats of %s confines no failure further', (name) => {
    const { view, findings } = diagnosed(stored(name));
    const confining = ['node', 'identity', 'route'];
    const before = suspectsIn(findings, ...confining);
    const node = nodesOf(view).find((id) => !before.includes(id)) ?? '';
    expect(before).toEqual(expect.arrayContaining([...suspectsIn(findingsOf(withoutPassingChats(view, node)), ...confining)]));
  });
});

/** A copy of these results is no possible run: they come from a vote among the nodes, or the balancer's responses contradict them. */
const NOT_COPYABLE = /^node-(other-(upstream|version|weights)|down|hangs)@/;
const nodeFaults = namesIn('node').filter((name) => !NOT_COPYABLE.test(name));
const faultSample = drawSample(nodeFaults, 8, seed);

test.each(faultSample)(`%s on two of three nodes is one finding that names those two (AISBF_CHECK_SEED=${seed})`, (name) => {
  const { view, findings } = diagnosed(stored(name));
  const [faulty = ''] = suspectsIn(findings, 'node');
  const twin = nodesOf(view).find((node) => node !== faulty) ?? '';
  const doubled = findingsOf(withFaultOnBoth(view, faulty, twin));
  expect(doubled.map((finding) => suspectsIn([finding], 'node'))).toEqual([[faulty, twin].toSorted()]);
});
