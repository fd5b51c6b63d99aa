import { afterAll, afterEach, expect, test } from 'vitest';
import { SEED } from '../../support/seed.js';
import { drawNumber, drawOne, seededRandom, shuffled } from '../simulated/draw.js';
import {
  expectGateToAgree,
  MODELS,
  PROVIDERS,
  permissionsFor,
  providerError,
  QUESTION,
  specOn,
  startTurnsLab,
  wrongReply,
} from './oracle.js';

const DRAWS = Number(process.env['AISBF_CHECK_DRAWS'] ?? 40);
const MEMBERS = PROVIDERS.flatMap((provider) => MODELS.map((model) => `${provider}/${model}`));

const random = seededRandom(SEED);

const cases = Array.from({ length: DRAWS }, (_, index) => {
  const members = shuffled(random, MEMBERS).slice(0, 2 + drawNumber(random, 3));
  return {
    id: `drawn${index}`,
    weights: Object.fromEntries(members.map((member) => [member, drawOne(random, [10, 10, 10, 5])])),
    bad: drawOne(random, members),
    fault: drawOne(random, ['wrong', 'wrong', 'wrong', 'rejects']),
    form: drawOne(random, ['spec', 'passes', 'stream', 'route']),
    isInner: drawOne(random, [false, false, false, true]),
  };
});

const turnsLab = await startTurnsLab(
  Object.fromEntries(
    cases.flatMap(({ id, weights }) => [
      [id, weights],
      [`around-${id}`, { [`rotation/${id}`]: 10 }],
    ]),
  ),
);
afterAll(() => turnsLab[Symbol.asyncDispose]());
afterEach(() => turnsLab.lab.reset());

function keysOf(form: string, rotation: string): object {
  const model = `rotation/${rotation}`;
  if (form === 'route') return { routes: [{ id: 'hours', model, identities: ['ops'], expect: { prompt: QUESTION, content: 'at seven' } }] };
  if (form === 'stream') return { specs: [specOn(rotation, { chat: { model, prompt: QUESTION, stream: true } })] };
  return { specs: [specOn(rotation, form === 'passes' ? { passes: '2 of 3' } : {})] };
}

test.each(cases)('the gate agrees with the application: $id, $form, $bad $fault in $weights', async ({ id, isInner, fault, bad, form }) => {
  const rotation = isInner ? `around-${id}` : id;
  const rule = fault === 'wrong' ? wrongReply(bad) : providerError(bad, 400);
  const { share } = await expectGateToAgree(turnsLab, rotation, [rule], keysOf(form, rotation), permissionsFor(isInner));
  // At most four members take turns, so the oracle decides every case.
  expect(share === 0 || share >= 1 / 5).toBe(true);
});
