import { MARKER_IN_JSON } from 'aisbf-check/runs';
import { withoutMsw } from 'fake-aisbf/net';
import { Agent, fetch } from 'undici';
import { startLab } from '../../../api/start-lab.js';
import type { Lab } from '../../../model/lab.js';
import type { LabOptions } from '../../../model/lab-options.js';
import { abortAfter } from '../time-limit.js';
import type { ApplicationRequest } from './application-requests.js';
import { type ApplicationResult, cacheBypass, resultOf } from './plain-client.js';

/** With two rounds, a balancer that takes its nodes in turn reaches each of them. */
const MIN_REQUESTS_PER_NODE = 2;

export interface ApplicationRun {
  readonly request: ApplicationRequest;
  readonly results: readonly ApplicationResult[];
  /** Why the request was not sent. */
  readonly error?: string;
}

export const failuresIn = ({ results }: Pick<ApplicationRun, 'results'>): readonly ApplicationResult[] =>
  results.filter(({ failure }) => failure !== null);

/** The global dispatcher of the process may be a proxy or a mock. */
const dispatcher = new Agent();

async function sendToBalancer(lab: Lab, request: ApplicationRequest, signal: AbortSignal): Promise<readonly ApplicationResult[]> {
  const { identity, method, path, headers, json, text, expected, timeoutMs, chatsPerRound = 1 } = request;
  const { baseURL, apiKey } = lab.clientOptions(identity);
  const send = (): Promise<Response> =>
    fetch(`${new URL(baseURL).origin}${path}`, {
      method,
      dispatcher,
      headers: { ...(identity !== undefined && { authorization: `Bearer ${apiKey}` }), ...headers },
      body:
        json === undefined ? (text ?? null) : JSON.stringify(json).split(MARKER_IN_JSON).join(JSON.stringify(cacheBypass()).slice(1, -1)),
      redirect: 'manual',
      signal: AbortSignal.timeout(timeoutMs),
    });
  const results: ApplicationResult[] = [];
  const count = Math.max(MIN_REQUESTS_PER_NODE, chatsPerRound) * lab.nodes.length;
  while (results.length < count && !signal.aborted) results.push(await resultOf(() => withoutMsw(send), expected));
  return results;
}

/**
 * Sends each request to a new lab, as the written test will. An error is returned, because the search's result holds without this step.
 * @param withinMs no request begins later than this after the lab has started
 */
export async function runApplication(
  options: LabOptions,
  requests: readonly ApplicationRequest[],
  withinMs: number,
): Promise<readonly ApplicationRun[]> {
  if (requests.length === 0) return [];
  const runs: ApplicationRun[] = [];
  try {
    await using lab = await startLab(options);
    const signal = abortAfter(withinMs);
    for (const request of requests) {
      // The failures of one request may have started a cooldown, which the next one would meet.
      if (runs.length > 0) await lab.reset();
      if (signal.aborted) throw new Error('The time ran out. Please raise --within.');
      runs.push({ request, results: await sendToBalancer(lab, request, signal) });
    }
    return runs;
  } catch (cause) {
    const error = cause instanceof Error ? cause.message : String(cause);
    return [...runs, ...requests.slice(runs.length).map((request) => ({ request, results: [], error }))];
  }
}
