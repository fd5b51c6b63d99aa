import { expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { observedBriefly } from '../../support/observed-briefly.js';
import { diagnoseBriefly, runOnLab } from './diagnose-lab.js';

/** Makes every global provider of the lab return a fixed text instead of echoing a word of the prompt. */
async function silence(lab: Lab): Promise<void> {
  for (const { id } of lab.spec.providers) await lab.upstreams.behave(id, { kind: 'same-text' });
}

it('a healthy cluster whose models do not echo exits 0, and each model is tried once on each node', async () => {
  await using lab = await startLab({ nodes: 2, engine: 'native' });
  await silence(lab);
  const { document: silent, view } = await runOnLab({ clusterFile: observedBriefly(lab.clusterFile), env: lab.env });
  expect(silent.findings).toEqual([]);
  expect(silent.exitCode).toBe(0);
  expect(silent.checks.find(({ id }) => id === 'isolation')?.cells).toMatchObject({ fail: 0, unknown: 0, notEvaluated: 0 });
  const tries = view.record.observations.flatMap(({ question }) =>
    question.kind === 'http' && question.chat?.atOnce && question.to.kind === 'node'
      ? [`${question.to.id} ${question.chat.providers}`]
      : [],
  );
  const timesOf = (provider: string) => view.ctx.cluster.nodes.map(({ id }) => tries.filter((one) => one === `${id} ${provider}`).length);
  for (const provider of ['alpha', 'beta']) expect(timesOf(provider)).toEqual([1, 1]);
  // As a control, a user's own provider still echoes.
  expect(timesOf('user/alice/alice-home')).toEqual([3, 3]);
});

it('without an echo, responses to the wrong client are detected by the provider that they name', async () => {
  await using lab = await startLab({ ...SMALL_LAB, faults: ['node-mixes-answers:aisbf-2'] });
  await silence(lab);
  const { findings } = await diagnoseBriefly(lab);
  expect(findings.map(({ id, culprits }) => [id, culprits.map(({ level }) => level)])).toEqual([
    ['node-misdelivers-responses', ['aisbf-2']],
  ]);
});
