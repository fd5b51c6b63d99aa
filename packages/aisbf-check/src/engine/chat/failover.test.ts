import { expect, it } from 'vitest';
import { chatAnswer, simulate } from '../../../testing/specs/simulate.js';
import { ProviderGuard } from '../guard/provider-guard.js';
import { valueFrom } from '../judging.js';
import { failoversOf } from './failover.js';

/** `ranked` prefers alpha to beta, and beta to gamma. `names` has the model that a provider reports in its control chat. */
function passedOver(route: string, target: string, model: string, names: Readonly<Record<string, string>> = {}, node?: string) {
  const answer = chatAnswer('ok', { model }, node === undefined ? {} : { servedBy: { raw: node, node } });
  const { ctx, responses, steps } = simulate(
    `as: ops, chat: { model: "rotation:${route}", prompt: hi }, on: [${target}]`,
    ({ step, chat, factors }) => (step ? answer : chat && chatAnswer('ok', { model: names[factors.provider ?? ''] })),
  );
  const routeChat = steps.findLast(({ testsMember }) => !testsMember) ?? expect.unreachable();
  const failovers = valueFrom(failoversOf(ctx, routeChat, new ProviderGuard(false)), responses) ?? expect.unreachable();
  return failovers.flatMap((one) => one.passedOver.map(({ provider }) => `${provider} on ${one.node}`)).toSorted();
}

it.each([
  ['alpha-model', {}, []],
  ['beta-model', {}, ['alpha on n1']],
  ['gamma-model', {}, ['alpha on n1', 'beta on n1']],
  ['unknown', {}, ['alpha on n1', 'beta on n1']],
  ['alpha-model-mini', {}, ['alpha on n1', 'beta on n1']],
  ['large-2026', { alpha: 'large-2026', beta: 'small-2026' }, []],
  ['large-2026', { alpha: 'large-2026', beta: 'large-2026' }, ['alpha on n1']],
])('an answer of the model %s, with the controls %j, may hide a rejection of %j', (model, names, expected) => {
  expect(passedOver('ranked', 'n1', model, names)).toEqual(expected);
});

it('a member of equal weight may have come first', () => {
  expect(passedOver('even', 'n1', 'beta-model')).toEqual(['alpha on n1']);
});

it('a chat through the balancer counts on its node, or on all if that is unknown', () => {
  expect(passedOver('ranked', 'balancer', 'beta-model', {}, 'n2')).toEqual(['alpha on n2']);
  expect(passedOver('ranked', 'balancer', 'beta-model')).toEqual(['alpha on n1', 'alpha on n2', 'alpha on n3']);
});
