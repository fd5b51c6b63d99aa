import type { Finding, Observation } from 'aisbf-check/runs';
import { isEqual, partition, uniq } from 'es-toolkit';
import { readCompletion } from 'fake-aisbf/upstreams';
import type { ReplayedResponse } from '../../../components/replay/replay.js';
import { providerStatusOf, responseOfProvider } from '../recorded-response.js';
import { isFailedChat } from '../spec-failures.js';
import { nodeOf, providersOf, type RandomFailure, type SentRequest } from './sent-request.js';

export type Diagnosed = Pick<Finding, 'id' | 'culprits' | 'pattern'>;

/** Returns the provider whose calls fail at random, if the finding is about one. A provider that stopped has not recovered. */
export const randomProviderOf = ({ id, culprits, pattern }: Diagnosed): string | undefined =>
  id === 'provider-intermittent' && pattern !== 'stopped' ? culprits.find(({ factor }) => factor === 'provider')?.level : undefined;

function failureOf({ observation, failure }: SentRequest): ReplayedResponse | undefined {
  const ofProvider = isFailedChat(observation) ? responseOfProvider(observation) : undefined;
  return failure ?? (ofProvider && { ...ofProvider, isFromProvider: true });
}

/**
 * Returns the random failures that the diagnosis found. A few chats cannot show them without its controls.
 * @param observations all of the record, with the requests that the run withheld
 */
export function randomFailures(
  findings: readonly Diagnosed[],
  sent: readonly SentRequest[],
  observations: readonly Observation[],
  allNodes: readonly string[],
): readonly RandomFailure[] {
  return findings.flatMap((finding) => {
    const provider = randomProviderOf(finding);
    if (provider === undefined) return [];
    const models = uniq(
      observations.flatMap((one) =>
        one.question.kind === 'http' && isEqual(uniq(providersOf(one)), [provider]) ? readCompletion(one.question.body).model || [] : [],
      ),
    );
    const chats = sent.filter(({ kind }) => models.includes(kind.model ?? '')).map((chat) => ({ ...chat, failure: failureOf(chat) }));
    const failed = chats.filter(({ observation, failure }) => failure !== undefined && isFailedChat(observation));
    const [example] = failed;
    if (example === undefined) return [];
    const failingNodes = uniq(failed.flatMap((chat) => nodeOf(chat) ?? []));
    // A call that ends without a status of the provider may have been lost on the way.
    const mayBeLink = finding.culprits.some(({ factor }) => factor === 'node') || providerStatusOf(example.observation) === undefined;
    const isLink = mayBeLink && failingNodes.length === 1;
    const ofNode = sent.filter((chat) => chat.kind.model !== undefined && nodeOf(chat) === failingNodes[0]);
    const [ofProvider, ofOthers] = partition(ofNode, ({ kind }) => models.includes(kind.model ?? ''));
    const failsOthers = ofOthers.some(({ observation }) => isFailedChat(observation) && !providersOf(observation).includes(provider));
    // Nothing shows that such a link ever works, so its failure is replayed as a lasting one.
    const isCut = failingNodes.length === 1 && (isLink || failsOthers) && ofProvider.every(({ observation }) => isFailedChat(observation));
    if (isCut) return [];
    const exposed = isLink ? chats.filter((chat) => failed.includes(chat) || nodeOf(chat) === failingNodes[0]) : chats;
    return [{ nodes: isLink ? failingNodes : allNodes, models, rate: failed.length / exposed.length, example }];
  });
}

/** Marks a chat that may meet a random failure. It is no control, because its outcome says nothing about other requests. */
export function withRandomFailure(request: SentRequest, failures: readonly RandomFailure[]): SentRequest {
  const { node, model = '' } = request.kind;
  const random = failures.find(({ nodes, models }) => models.includes(model) && (node === undefined || nodes.includes(node)));
  return random === undefined ? request : { ...request, failure: failureOf(request), isControl: false, random };
}
