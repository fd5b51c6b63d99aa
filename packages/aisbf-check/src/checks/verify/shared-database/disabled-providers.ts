import { uniq } from 'es-toolkit';
import { providerHealth } from '../../../contracts/provider-health.js';
import { sendAndClassifyChat } from '../../../engine/chat/chat-targets.js';
import { disabledByHandRequest, globallyDisabledIn } from '../../../engine/chat/disabled-providers.js';
import type { CheckContext, Cost } from '../../../engine/check.js';
import { acceptedGlobal, type Reading } from '../../../engine/endpoint.js';
import { attempt, end, type Judging, observe, together } from '../../../engine/judging.js';
import { globalIdentities, isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { chatRequest } from '../../../engine/probes/chat.js';
import { asIdentity, getRequest, toNode } from '../../../engine/probes/http.js';
import { answered } from '../../../engine/responses.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import type { SharedDatabaseKind } from './kind.js';
import { listedProviderModels } from './listed-models.js';
import { userChatOnGlobalRoute } from './member-chat.js';

// The dashboard stores in MySQL that a provider is disabled. But a node first reads the copy in its `cache`, which never expires.

/** Without a global token, each provider takes a chat on each node. */
const MAX_CALLED_PROVIDERS = 3;

const NOT_SHOWN = notApplicable('inconclusive', 'the node did not show which providers it calls');

const callerWithoutGlobalToken = (ctx: CheckContext) =>
  globalIdentities(ctx.cluster).length === 0 && isEffectAllowed(ctx, 'spends') ? userChatOnGlobalRoute(ctx)?.identity : undefined;

export function disabledProvidersCost(ctx: CheckContext): Cost {
  const nodes = probedNodes(ctx.cluster).length;
  const completions = callerWithoutGlobalToken(ctx) === undefined ? 0 : nodes * MAX_CALLED_PROVIDERS;
  return { requests: 2 + nodes * (1 + globalIdentities(ctx.cluster).length) + completions, completions };
}

/** Ends the test case if the rows cannot be read, which the test case `schema` reports. */
function* readDisabled(ctx: CheckContext, nth?: string): Judging<Reading<readonly string[]>> {
  const request = disabledByHandRequest(ctx, nth);
  const outcome = request && (yield* observe(request)).outcome;
  if (request === undefined || outcome?.kind !== 'answered' || outcome.answer.kind !== 'sql')
    end(notApplicable('inconclusive', 'the disabled providers cannot be read from MySQL'));
  return { value: globallyDisabledIn(outcome.answer.rows), evidence: [request.key] };
}

function* availableByHealth(ctx: CheckContext, node: string): Judging<Reading<readonly string[]>> {
  const bearer = asIdentity((yield* acceptedGlobal(ctx, node)).value);
  const request = { ...getRequest(ctx, { to: toNode(node), bearer, path: providerHealth.path }), needsCache: true } as const;
  const available = providerHealth.read((yield* answered(request)).view)?.available;
  return available === undefined ? end(NOT_SHOWN) : { value: available, evidence: [request.key] };
}

function* availableByChats(ctx: CheckContext, node: string, disabled: readonly string[]): Judging<Reading<readonly string[]>> {
  const identity = callerWithoutGlobalToken(ctx) ?? end(NOT_SHOWN);
  const listed = yield* listedProviderModels(ctx, node);
  const models = disabled.flatMap((provider) => listed.find(({ id }) => id === provider) ?? []).slice(0, MAX_CALLED_PROVIDERS);
  const available: string[] = [];
  const evidence: string[] = [];
  for (const model of models) {
    // A provider that should get no calls at all needs no protection from a cooldown.
    const request = chatRequest(ctx, { to: toNode(node), identity, model, providers: [], nth: 'disabled' });
    const meaning = request && (yield* sendAndClassifyChat(request));
    if (request === undefined || meaning === undefined) end(NOT_SHOWN);
    if (meaning.code !== 'completed' && !meaning.code.startsWith('upstream-')) continue;
    available.push(model.id);
    evidence.push(request.key);
  }
  return { value: available, evidence };
}

/** Tests that no node would call a provider that MySQL lists as disabled. */
export function* judgeDisabledProviders(ctx: CheckContext): Judging<TestResult<SharedDatabaseKind>> {
  const disabled = yield* readDisabled(ctx);
  if (disabled.value.length === 0) return pass('MySQL disables no provider that a node could go on calling', disabled.evidence);
  const hasGlobalToken = globalIdentities(ctx.cluster).length > 0;
  const readings = yield* together(
    probedNodes(ctx.cluster).map(function* ({ id: node }) {
      const read = yield* attempt(hasGlobalToken ? availableByHealth(ctx, node) : availableByChats(ctx, node, disabled.value));
      return read.kind === 'value' ? [{ node, available: read.value.value, evidence: read.value.evidence }] : [];
    }),
  );
  const nodes = readings.flat();
  if (nodes.length === 0)
    return notApplicable('inconclusive', 'no node showed whether it calls disabled providers; add a global token', disabled.evidence);
  const ignoring = (provider: string) => nodes.filter(({ available }) => available.includes(provider));
  const suspected = disabled.value.filter((provider) => ignoring(provider).length > 0);
  // Somebody may have enabled the provider during the run.
  const stillDisabled = suspected.length === 0 ? [] : (yield* readDisabled(ctx, 'again')).value;
  const ignored = suspected.filter((provider) => stillDisabled.includes(provider));
  if (ignored.length === 0) return pass('no node calls a provider that MySQL lists as disabled', disabled.evidence);
  const faulty = uniq(ignored.flatMap(ignoring));
  const faultyNodes = faulty.map(({ node }) => node);
  const ignoredBy = Object.fromEntries(ignored.map((provider) => [provider, ignoring(provider).map(({ node }) => node)]));
  const reason = `MySQL lists ${ignored.join(', ')} as disabled, which has no effect on ${faultyNodes.join(', ')}`;
  return fail('disabled-ignored', reason, [...faulty.flatMap(({ evidence }) => evidence), ...disabled.evidence], {
    faultyNodes,
    ignoredBy,
  });
}
