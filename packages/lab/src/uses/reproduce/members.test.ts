// The records are gates of three released nodes, whose specs call the rotation `shop`.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { allChecks, assessOnItsDay } from 'aisbf-check/runs';
import { describe, expect, test } from 'vitest';
import { eventsIn } from '../../../../../tools/corpus/pack.js';
import { recordOf } from '../../../../aisbf-check/src/record/reader.js';
import { type Edit, http, taking } from '../../../../aisbf-check/testing/stored/edits.js';
import { replacing } from '../../../../aisbf-check/testing/stored/incidents.js';
import { routeFiles } from '../../generated-files/build-setup.js';
import { anonymise } from './anonymise.js';
import { cutAnswersIn } from './on-files/assumptions.js';
import { failuresOfSpecs } from './on-files/specs-on-files.js';
import { planReproduction, type ReproductionPlan } from './plan-reproduction.js';

const PROMPT = 'How long can I return an order?';

function gate(name: string, edit?: Edit) {
  const file = new URL(`../../../../../fixtures/reproduce/${name}.ndjson.gz`, import.meta.url);
  const record = recordOf(eventsIn(gunzipSync(readFileSync(file)).toString()));
  return assessOnItsDay({ ...record, observations: record.observations.map((one) => ({ ...one, ...edit?.(one) })) }, allChecks);
}

const replayOf = (plan: ReproductionPlan) => plan.replayOf(plan.recorded.findings, 'provider');

const late = planReproduction(gate('late-member'));
const cut = planReproduction(gate('cut-member'));

describe.each([
  ['late', late, 'gamma', { delayMs: 6795 }, 2],
  ['cut off', cut, 'epsilon', { status: 200, isCut: true }, 3],
])('a member whose reply is %s', (_name, plan, provider, response, members) => {
  test('fails at its provider for every node, and nothing else fails', () => {
    const { providers, responses } = replayOf(plan);
    expect(providers).toEqual([{ provider, model: 'chat-model', contains: PROMPT, response: expect.objectContaining(response) }]);
    expect([responses, plan.hiddenNodes, plan.isDueToMembers]).toEqual([[], [], true]);
  });

  test('gets a turn from the application, which calls the rotation', () => {
    expect(plan.requests).toMatchObject([{ identity: 'admin', json: { model: 'rotation/shop' }, chatsPerRound: members }]);
    expect(plan.requests[0]?.json).not.toHaveProperty('max_tokens');
  });

  test('loses its name with --anonymise', () => {
    expect(JSON.stringify(replayOf(anonymise(plan)))).not.toContain(provider);
  });
});

test('the rotation keeps its members and their token limits', () => {
  const member = { name: 'chat-model', weight: 10 };
  const models = routeFiles(cut.shape.spec).rotations['shop']?.providers.flatMap((provider) => provider.models);
  expect(models).toEqual([member, member, { ...member, max_tokens: 20 }]);
});

test('a member that is late for one node fails only for that node', () => {
  const isElsewhere = taking((request, stored) => http({ chat: true })(request, stored) && request.factors.node !== 'aisbf-2', 100);
  expect(replayOf(planReproduction(gate('late-member', isElsewhere))).providers).toMatchObject([{ provider: 'gamma', nodes: ['aisbf-2'] }]);
});

test('a member that is cut off beside others needs a higher token limit with --config', () => {
  const failed = cut.recorded.findings.flatMap(({ cases }) => cases);
  expect(cutAnswersIn(gate('cut-member').view, failed, [])).toMatchObject([{ contains: PROMPT }]);
});

describe('a node whose old files name a replaced model', () => {
  const run = gate('old-files');
  const rejectionsIn = ({ shape }: ReproductionPlan) => shape.script?.filter(({ status }) => status !== undefined);

  test('is the only one that has this model, which the provider rejects', () => {
    const plan = planReproduction(run);
    const models = plan.shape.spec.nodeRoutes?.map(({ providers = [] }) => providers.flatMap(({ otherModels = [] }) => otherModels));
    expect(models).toEqual([['shop-v2'], ['shop-v2'], ['shop-v1']]);
    expect(rejectionsIn(plan)).toEqual([
      { when: { provider: 'beta', model: 'shop-v1' }, status: 404, text: 'There is no model named shop-v1.' },
    ]);
    expect(plan.hiddenNodes).toEqual([]);
  });

  test('must fail the spec with --config, unlike the nodes that only met the cooldown', () => {
    const { findings } = failuresOfSpecs(run.view, planReproduction(run, { sendsAllSpecs: true }));
    expect(findings.flatMap(({ cases }) => cases.flatMap(({ test }) => test.node ?? []))).toEqual(['aisbf-3']);
  });

  test("is not made to fail for ever by a provider's outage", () => {
    expect(rejectionsIn(planReproduction(gate('old-files', replacing({ chat: true }, 'code: 404', 'code: 503'))))).toEqual([]);
  });
});
