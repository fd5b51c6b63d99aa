import { specs } from '../../src/checks/verify/specs/check.js';
import type { Cluster } from '../../src/cluster-file/cluster.js';
import type { CheckContext } from '../../src/engine/check.js';
import { judgeCase } from '../../src/engine/judge-case.js';
import { destinationName } from '../../src/model/key.js';
import type { HttpResponse, Observation, Outcome } from '../../src/model/observation.js';
import type { CommandRequest, HttpRequest, ProbeRequest } from '../../src/model/probe-request.js';
import { specsOf } from '../../src/specs/file/load-specs.js';
import { context } from '../checks/context.js';
import { answered } from '../checks/outcomes.js';

export type Settings = Partial<Omit<CheckContext, 'cluster'>> & { readonly cluster?: Partial<Cluster> };

/** Returns the context of a cluster with 3 nodes, a balancer, and one spec "s" that has these YAML keys. */
export function contextWithSpec(keys: string, settings: Settings = {}): CheckContext {
  const base = context({ environment: 'staging', routes: [] });
  const loaded = specsOf(`- { name: s, ${keys} }`, base.cluster);
  return { ...base, ...settings, cluster: { ...base.cluster, specs: loaded, ...settings.cluster } };
}

export const chatAnswer = (content: string, fields: object = {}, response: Partial<HttpResponse> = {}): Outcome =>
  answered(200, { id: 'chat-1', choices: [{ message: { role: 'assistant', content }, finish_reason: 'stop' }], ...fields }, response);

export const SKIPPED_FOR_COOLDOWN: Outcome = { kind: 'withheld', because: 'would-trip-cooldown', detail: 'alpha has failed' };

const rotation = (weights: Record<string, number>) => ({
  model_name: 'r',
  models: Object.entries(weights).map(([provider, weight]) => ({ name: `${provider}-model`, provider_id: provider, weight })),
});
const PAGES: Readonly<Record<string, object>> = {
  '/': { message: 'AI Proxy Server is running', providers: ['alpha'], rotations: ['ranked', 'even'], autoselect: ['auto'] },
  '/api/rotations': { ranked: rotation({ beta: 5, alpha: 9, gamma: 1 }), even: rotation({ alpha: 1, beta: 1 }) },
  '/api/v1/providers': { providers: Object.fromEntries(['alpha', 'beta', 'gamma'].map((id) => [id, { type: 'kilo', endpoint: null }])) },
};

function healthyOutcome(request: ProbeRequest): Outcome {
  if (request.kind === 'sql') {
    const rows = request.sql.includes('email_verified = 0') ? [{ own: 0, stale: 0, total: 0 }] : [];
    return { kind: 'answered', answer: { kind: 'sql', rows } };
  }
  if (request.kind !== 'http') return { kind: 'answered', answer: { kind: 'redis', keys: [], ttl: 5 } };
  if (request.path === '/dashboard/login') return answered(303, '', { headers: { location: '/dashboard' } });
  return request.chat === undefined ? answered(200, PAGES[request.path] ?? { status: 'ok' }) : chatAnswer('ok');
}

/** Returns undefined for the response of a healthy node. `count` is the number of requests of the spec's steps before this one. */
export type Script = (request: HttpRequest, target: string, count: number) => Outcome | undefined;

/** Returns what the command after `--` does next. */
export type SimulatedCommand = (request: CommandRequest, seen: ReadonlyMap<string, Observation>) => Outcome;

const isOfStep = ({ step }: HttpRequest): boolean => step?.source !== undefined;

/** Runs the first test of a spec without a network. On its simulated clock, each response takes 10 ms. */
export function simulate(keys: string, script: Script = () => undefined, settings: Settings = {}, command?: SimulatedCommand) {
  const ctx = contextWithSpec(keys, settings);
  const [testCase = { check: specs.id }] = specs.cells(ctx);
  const seen = new Map<string, Observation>();
  const sent: HttpRequest[] = [];
  const test = judgeCase(specs, testCase, ctx);
  const responses = { get: (key: string) => seen.get(key), all: () => seen.values() };
  let clockMs = 1000;
  let state = test.next();
  while (state.done !== true) {
    for (const question of state.value) {
      if (seen.has(question.key)) continue;
      if (seen.size > 500) throw new Error('The test never stops sending requests.');
      let outcome = question.kind === 'command' && command ? command(question, seen) : healthyOutcome(question);
      if (question.kind === 'http') {
        outcome = script(question, destinationName(question.to), sent.filter(isOfStep).length) ?? outcome;
        sent.push(question);
        clockMs += question.pauseMs ?? 0;
      }
      seen.set(question.key, { question, outcome, attempt: 1, round: 1, at: '2026-05-05T12:00:00Z', atMs: clockMs, durationMs: 10 });
      clockMs += 10;
    }
    state = test.next(responses);
  }
  return {
    ctx,
    responses,
    result: state.value,
    sent,
    steps: sent.filter(isOfStep),
    probes: [...seen.values()].map(({ question }) => question),
  };
}
