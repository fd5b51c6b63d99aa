import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pick } from 'es-toolkit';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { aProject } from '../../integrations/vitest/project.js';
import {
  additionsOf,
  answerAs,
  answersTo,
  changeConfiguration,
  LISTED_ADDITIONS,
  NEW_PROVIDER,
  startEqualClusters,
} from '../../support/equal-clusters.js';

const readme = readFileSync(join(import.meta.dirname, '../../../README.md'), 'utf8');
const shownAfter = (start: string): string =>
  readme.split(`${start}\n`)[1]?.split('\n```')[0] ?? expect.unreachable(`README lacks ${start}`);

test("an application gets the same answers after README's run, which adds what the reference lists", async () => {
  await using clusters = await startEqualClusters({ nodeKind: 'real' });
  const { tested, both } = clusters;
  const spec = shownAfter('# specs/support-bot.yaml');
  const [{ chat }] = parse(spec);
  const { mysql, redis } = parse(tested.clusterFile);
  const clusterFile = {
    ...parse(shownAfter('# aisbf-check.yaml')),
    nodes: tested.nodes.map(({ url }) => url),
    mysql: pick(mysql, ['url']),
    redis: pick(redis, ['url', 'cachePrefix', 'responsePrefix']),
  };
  const project = await aProject(
    {
      'aisbf-check.yaml': JSON.stringify(clusterFile),
      'specs/support-bot.yaml': spec,
      'vitest.config.mjs': shownAfter('// vitest.config.ts'),
    },
    { ...tested.env, ADMIN_TOKEN: tested.token('admin'), OPS_TOKEN: tested.token('ops') },
  );

  await both((lab) => answerAs(lab, 'during'));
  const additions = await additionsOf(tested, async () => {
    const { exitCode, all } = await project.vitest('run');
    expect(exitCode, all).toBe(0);
  });

  const question = { model: chat.model, messages: [{ role: 'user', content: chat.prompt }], tools: chat.tools };
  const calls = tested.spec.nodes.flatMap(({ id: node }) => [
    { node, as: 'admin', chat: question },
    { node, as: 'alice', chat: { ...question, model: `user-provider/${NEW_PROVIDER}` } },
  ]);
  const [afterRun, withoutRun] = await both(async (lab) => {
    await changeConfiguration(lab);
    return answersTo(lab, calls);
  });
  expect(withoutRun).toEqual(calls.map(() => expect.stringMatching(/: 200 .* after the run$/)));
  expect(afterRun).toEqual(withoutRun);
  expect(additions.toSorted()).toEqual(LISTED_ADDITIONS.toSorted());
});
