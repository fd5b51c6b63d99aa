import { isPlainObject, uniq } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import { completionDetails } from '../../contracts/completion-details.js';
import { type Exchange, httpExchanges } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';
import type { RunView } from '../../judge/run-view.js';
import type { ProbeRequest } from '../../model/probe-request.js';

/** The values of these fields belong to the protocol. */
const PROTOCOL_FIELDS = ['model', 'role', 'type', 'kind', 'object', 'finish_reason', 'tool_choice'];

function contentsOf(value: unknown, parent = ''): readonly string[] {
  if (typeof value === 'string') return /^data:[\w/+.-]+;base64,/.test(value) ? [] : [value];
  if (Array.isArray(value)) return value.flatMap((item) => contentsOf(item, parent));
  if (!isPlainObject(value)) return [];
  const isContent = (key: string): boolean => !PROTOCOL_FIELDS.includes(key) && !(parent === 'function' && key === 'name');
  return Object.entries(value).flatMap(([key, item]) => (isContent(key) ? contentsOf(item, key) : []));
}

export const routePromptsOf = ({ routes }: Cluster): readonly string[] => routes.flatMap(({ expect }) => expect.prompt ?? []);

/** Whether the user wrote the text that a request sends to a model. */
export function hasUsersPrompt(request: ProbeRequest, cluster: Cluster): boolean {
  if (request.kind !== 'http' || request.chat === undefined) return false;
  return request.step !== undefined || routePromptsOf(cluster).some((prompt) => contentsOf(request.body).join().includes(prompt));
}

function answersIn({ http, reading: { meaning } }: Exchange): readonly string[] {
  if (http === undefined || http.status >= 300) return [];
  if (meaning.code === 'garbage') return [http.body];
  if (meaning.code !== 'completed') return [];
  const { json } = responseView(http);
  const calls = completionDetails(http).toolCalls.map((call) => call.arguments);
  // The answer of another endpoint, such as a transcription, may be in any field.
  const other = json === undefined && meaning.text === undefined ? http.body : json;
  return [meaning.text ?? '', ...calls, ...contentsOf(isPlainObject(json) && 'choices' in json ? json['choices'] : other)];
}

/** Returns the prompts that the user wrote, and the answers to them. */
export function chatTextsOf({ ctx: { cluster }, record }: RunView): {
  readonly prompts: readonly string[];
  readonly answers: readonly string[];
} {
  const exchanges = httpExchanges(record.observations.filter(({ question }) => hasUsersPrompt(question, cluster)));
  const sent = exchanges
    .filter(({ request }) => request.step !== undefined)
    .flatMap(({ request: { body, form, rawBody } }) => contentsOf([body, form, rawBody?.filter((part) => typeof part === 'string')]));
  return { prompts: uniq([...sent, ...routePromptsOf(cluster)].map((text) => text.trim())), answers: uniq(exchanges.flatMap(answersIn)) };
}
