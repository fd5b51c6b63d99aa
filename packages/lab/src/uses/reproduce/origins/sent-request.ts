import type { Observation } from 'aisbf-check/runs';
import type { ReplayedResponse, RequestKind } from '../../../components/replay/replay.js';
import { httpResponseOf, readingOf } from '../recorded-response.js';

/** An HTTP request that the recorded run sent to a node or to the balancer. */
export interface SentRequest {
  readonly observation: Observation;
  readonly kind: RequestKind;
  /** The lab must return this response. There is none if the recorded response was right. */
  readonly failure: ReplayedResponse | undefined;
  /** A control is a request of the checker's own. Its content is trivial, so that cannot be what a component refuses. */
  readonly isControl: boolean;
  /** The random failure that such a chat may meet, whether or not this one did. */
  readonly random?: RandomFailure;
}

/** A provider fails a share of its chats. */
export interface RandomFailure {
  /** The nodes whose chats meet it. */
  readonly nodes: readonly string[];
  /** The models, as a client names them, that have no other provider. It is empty if only the chat of one spec fails. */
  readonly models: readonly string[];
  readonly rate: number;
  /** A chat that failed. */
  readonly example: SentRequest;
}

export const hasFailed = ({ failure }: SentRequest): boolean => failure !== undefined;

export const isLate = ({ failure }: SentRequest): boolean => failure?.delayMs !== undefined;

/** Returns the providers that a chat may reach. The list is empty if they are unknown, and for any other request. */
export const providersOf = ({ question }: Observation): readonly string[] =>
  (question.kind === 'http' ? question.chat?.providers : undefined) ?? [];

/** Names the test that sent a chat. The name is the same on all targets. */
export const callOf = ({ question }: Observation): string | undefined =>
  question.kind === 'http' ? question.chat?.declared?.call : undefined;

/** Returns the node that got the request, directly or as the balancer's header says. */
export const nodeOf = ({ kind, observation }: SentRequest): string | undefined => kind.node ?? httpResponseOf(observation)?.servedBy?.node;

/** Returns a text that equal errors share, or undefined for a well-formed success. */
export function errorOf(observation: Observation): string | undefined {
  const { question, outcome } = observation;
  if (outcome.kind === 'unanswered') return outcome.class;
  const http = httpResponseOf(observation);
  if (http === undefined || question.kind !== 'http') return undefined;
  const { isFromGateway, meaning, words } = readingOf(observation);
  const isError = http.status >= 400 || http.incomplete || isFromGateway || (question.chat !== undefined && meaning.code !== 'completed');
  return isError ? `${http.status} ${words}` : undefined;
}
