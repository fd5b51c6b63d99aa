import { parseModel } from 'aisbf-check/runs';
import { groupBy, uniq } from 'es-toolkit';
import type { ProviderRule, ReplayedResponse } from '../../../components/replay/replay.js';
import { dependsOnRequest } from '../../../components/replay/response-holds.js';
import { readingOf, responseOfProvider } from '../recorded-response.js';
import { nodeOf, providersOf, type SentRequest } from './sent-request.js';

/** A provider fails the calls of one node: all of them, or those for one model, or streams. */
export interface Outage extends Pick<ProviderRule, 'provider' | 'model' | 'stream' | 'response'> {
  readonly node: string;
  /** The control chat that shows it. */
  readonly control: SentRequest;
}

/** A call that a provider completed. Its node and model are undefined if the record does not show them. */
interface Success {
  readonly provider: string;
  readonly node: string | undefined;
  readonly model: string | undefined;
  readonly stream: boolean;
}

const isCompleted = ({ kind, observation }: SentRequest): boolean =>
  kind.model !== undefined && readingOf(observation).meaning.code === 'completed';

function memberOf({ kind }: SentRequest): { readonly id: string; readonly model: string } | undefined {
  const route = parseModel(kind.model ?? '');
  return route?.kind === 'provider' ? route : undefined;
}

function successOf(request: SentRequest): readonly Success[] {
  const member = memberOf(request);
  const candidates = providersOf(request.observation);
  const provider = member?.id ?? readingOf(request.observation).meaning.servedBy ?? (candidates.length === 1 ? candidates[0] : undefined);
  return provider === undefined ? [] : [{ provider, node: nodeOf(request), model: member?.model, stream: request.kind.stream === true }];
}

/** A timeout names no author. It is the provider's if the node has completed chats, and none of them may have reached that provider. */
function failureOfProvider(control: SentRequest, completed: readonly SentRequest[]): ReplayedResponse | undefined {
  const { outcome } = control.observation;
  if (outcome.kind !== 'unanswered') return responseOfProvider(control.observation);
  const ofNode = completed.filter((chat) => nodeOf(chat) === nodeOf(control));
  const servesOthers =
    ofNode.length > 0 && !ofNode.some(({ observation }) => providersOf(observation).includes(memberOf(control)?.id ?? ''));
  return outcome.class === 'headers-timeout' && servesOthers ? { ending: 'hang' } : undefined;
}

/** Returns the widest outage that the record does not contradict. It is undefined if the provider failed only some equal calls. */
function outageShownBy(control: SentRequest, completed: readonly SentRequest[], successes: readonly Success[]): Outage | undefined {
  const [member, node, response] = [memberOf(control), nodeOf(control), failureOfProvider(control, completed)];
  if (member === undefined || node === undefined || response === undefined) return undefined;
  const { id: provider, model } = member;
  const stream = control.kind.stream;
  const contrary = successes.filter((one) => one.provider === provider && one.node === node && (stream === undefined || one.stream));
  if (contrary.some((one) => one.model === model)) return undefined;
  const quotesModel = response.status !== 200 && response.body?.split(/[\s'"`\\,]+|\.\B/).includes(model) === true;
  const isAboutModel = response.status === 404 || (response.status !== 200 && dependsOnRequest(response)) || quotesModel;
  return { provider, node, response, control, ...(stream && { stream }), ...((isAboutModel || contrary.length > 0) && { model }) };
}

/** Returns the outages of the providers that failed a control chat, whether or not a finding names them. */
export function providerOutages(sent: readonly SentRequest[], nodes: readonly string[]): readonly Outage[] {
  const completed = sent.filter(isCompleted);
  const successes = completed.flatMap(successOf);
  const shown = sent
    .filter((request) => request.isControl && request.kind.model !== undefined && !isCompleted(request))
    .flatMap((control) => outageShownBy(control, completed, successes) ?? []);
  return Object.values(groupBy(shown, ({ provider, model, stream }) => JSON.stringify([provider, model, stream]))).flatMap((alike) => {
    const [first] = alike;
    if (first === undefined) return [];
    const isWorking = ({ provider, model, stream }: Success): boolean =>
      provider === first.provider && (first.model === undefined || first.model === model) && (first.stream === undefined || stream);
    // A provider that served no node is down for the nodes whose chats were withheld, too.
    const failing = successes.some(isWorking) ? uniq(alike.map(({ node }) => node)) : nodes;
    return failing.map((node) => alike.find((outage) => outage.node === node) ?? { ...first, node });
  });
}

/** Returns an outage that fails this chat on a node, unless a spare can serve it. */
export function outageFailing(outages: readonly Outage[], request: SentRequest, node: string): Outage | undefined {
  const applying = outages.filter(
    (outage) =>
      outage.node === node &&
      (outage.model === undefined || outage.model === memberOf(request)?.model) &&
      (outage.stream === undefined || request.kind.stream),
  );
  const ofProviders = providersOf(request.observation).map((id) => applying.find(({ provider }) => provider === id));
  return ofProviders.includes(undefined) ? undefined : ofProviders[0];
}
