import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { baseCluster, context } from '../../../../testing/checks/context.js';
import { answered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead, type Where } from '../../../../testing/stored/edits.js';
import { namedIn } from '../../../../testing/stored/random-names.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { contextOf, type Rerun, rerun } from '../../../../testing/stored/rerun.js';
import type { Outcome } from '../../../model/observation.js';
import type { HttpRequest, ProbeRequest } from '../../../model/probe-request.js';
import { isolation } from './check.js';

const NODES = ['aisbf-1', 'aisbf-2', 'aisbf-3'];
/** The identities of the lab that have a provider which the others do not use. */
const CLIENTS = ['ops', 'admin', 'alice', 'bob'];
const together = (node: string): string => `${node}/-/-/-/concurrent`;

const prompts = z.looseObject({ messages: z.tuple([z.looseObject({ content: z.string() })]) });

/** The word that a chat is told to repeat. */
function wordIn(request: ProbeRequest): string | undefined {
  const { data } = prompts.safeParse(request.kind === 'http' ? request.body : undefined);
  return /repeat after me.*: (\S+)$/.exec(data?.messages[0].content ?? '')?.[1];
}

const run = (...edits: readonly Edit[]): Rerun => rerun({ checks: [isolation], edits });
const told = ({ sent }: Rerun): readonly HttpRequest[] =>
  sent.flatMap((one) => (one.kind === 'http' && wordIn(one) !== undefined ? [one] : []));

/** Chats that are told to repeat a word. */
const words =
  (requests: Parameters<typeof http>[0] = {}): Where =>
  (request, one) =>
    wordIn(request) !== undefined && http(requests)(request, one);

const completion = (content: string, model = 'm'): Outcome =>
  answered(200, {
    id: 'ollama-m-1',
    object: 'chat.completion',
    created: 1,
    model,
    choices: [{ index: 0, message: { role: 'assistant', content }, finish_reason: 'stop' }],
    usage: { prompt_tokens: 1, completion_tokens: 1, total_tokens: 2 },
  });

/** A completion with the first word that ops sent to that node. */
const wordOfOps = (node: string): Outcome => {
  const request = told(run()).find(({ factors }) => factors.node === node && factors.identity === 'ops');
  return completion((request && wordIn(request)) ?? 'none');
};

const failing = (node: string, identity: string): Edit =>
  instead(http({ node, identity, chat: true }), answered(500, { detail: "Error code: 500 - {'error': {'message': 'down'}}" }));

goesRed(isolation, [
  {
    fault: 'a node returns responses to the wrong client',
    record: 'node-mixes-answers@aisbf-3',
    test: together('aisbf-3'),
    code: 'anothers-answer',
    data: {
      identities: ['admin', 'alice', 'bob', 'ops'].map((id) => namedIn('node-mixes-answers@aisbf-3', id)),
      asked: namedIn('node-mixes-answers@aisbf-3', 'aisbf-3'),
    },
    stillGreen: ['aisbf-1', 'aisbf-2'].map(together),
  },
  ...NODES.map((odd) => ({
    fault: 'alice gets the word of ops',
    test: together(odd),
    code: 'anothers-answer',
    data: { identities: CLIENTS, identity: 'alice', whose: 'ops', asked: odd },
    stillGreen: NODES.filter((node) => node !== odd).map(together),
    edits: [instead(words({ node: odd, identity: 'alice' }), () => wordOfOps(odd))],
  })),
  {
    fault: 'a node returns the response to a prompt for another node',
    test: together('aisbf-3'),
    code: 'anothers-answer',
    data: { asked: 'aisbf-2' },
    edits: [instead(words({ node: 'aisbf-3' }), () => wordOfOps('aisbf-2'))],
  },
  {
    fault: 'no model repeats a word: there is nothing to judge',
    test: together('aisbf-3'),
    status: 'not-applicable',
    code: 'not-declared',
    data: { because: 'no-echo' },
    edits: [instead(words({ node: 'aisbf-3' }), completion('ok'))],
  },
  {
    fault: 'only one identity gets responses from a node',
    test: together('aisbf-3'),
    status: 'not-evaluated',
    code: 'need-missing',
    data: { identities: [] },
    stillGreen: [together('aisbf-1')],
    edits: CLIENTS.slice(1).map((identity) => failing('aisbf-3', identity)),
  },
  { fault: 'spends is not allowed', test: together('aisbf-3'), status: 'not-evaluated', code: 'withheld', cluster: { allow: ['mutates'] } },
]);

const resultOf = ({ results }: Rerun) => results.get(`isolation/${together('aisbf-3')}`);

describe('on models that do not repeat a word', () => {
  const OWN = { ops: 'alpha', admin: 'beta', alice: 'alice-home', bob: 'bob-home' };
  /** Makes the responses to each identity name this provider in their model field. */
  const naming = (providers: Readonly<Record<string, string>>): Rerun =>
    run(...CLIENTS.map((identity) => instead(words({ identity }), completion('certainly', `${providers[identity] ?? ''}/m`))));

  test('detects swapped responses by the provider that they name', () => {
    expect(resultOf(naming({ ...OWN, ops: 'beta', admin: 'alpha' }))).toMatchObject({
      status: 'fail',
      code: 'anothers-answer',
      data: { identity: 'ops', whose: 'admin' },
    });
  });

  test('each model is tried once on a node, and responses that name their own provider pass', () => {
    const named = naming(OWN);
    expect(resultOf(named)).toMatchObject({ status: 'pass' });
    expect(told(named)).toHaveLength(3 * 4);
  });

  test('neither passes nor fails if the responses name no provider', () => {
    const unnamed = naming({});
    expect(resultOf(unnamed)).toMatchObject({ status: 'not-applicable', data: { because: 'no-echo' } });
    expect(told(unnamed)).toHaveLength(3 * 4);
  });

  test('keeps testing the other models if one does not repeat its word', () => {
    const mixed = run(instead(words({ identity: 'ops' }), completion('certainly')));
    expect(told(mixed)).toHaveLength(3 * (1 + 3 * 3));
    expect(resultOf(mixed)).toMatchObject({ status: 'pass' });
  });
});

describe('concurrent chats', () => {
  test('each identity sends 3 chats to its own provider, each with a different word', () => {
    const requests = told(run());
    expect(requests).toHaveLength(3 * 4 * 3);
    expect(new Set(requests.map(wordIn)).size).toBe(requests.length);
    for (const node of NODES) {
      const own = requests.filter(({ to }) => to.kind === 'node' && to.id === node);
      expect(new Set(own.map(({ factors, chat }) => `${factors.identity}: ${chat?.providers}`))).toEqual(
        new Set(['ops: alpha', 'admin: beta', 'alice: user/alice/alice-home', 'bob: user/bob/bob-home']),
      );
    }
    // Latency is not evaluated, so these chats do not wait for the node to be idle.
    expect(requests.every(({ chat }) => chat !== undefined && chat.lateAfterMs === undefined)).toBe(true);
  });

  test('sends nothing more to a provider whose control chat fails', () => {
    const own = told(run(failing('aisbf-3', 'ops'))).filter(({ factors }) => factors.node === 'aisbf-3');
    expect(new Set(own.map(({ factors }) => factors.identity))).toEqual(new Set(['admin', 'alice', 'bob']));
  });

  test('is inconclusive if the chats did not overlap', () => {
    let sent = 0;
    const oneAfterTheOther: Edit = () => ({ atMs: 10 * sent++, durationMs: 5 });
    expect(resultOf(run())?.status).toBe('pass');
    expect(resultOf(run(oneAfterTheOther))).toMatchObject({ status: 'unknown', data: { because: 'not-at-once' } });
  });

  test('needs 2 identities with different providers, and states its cost in advance', () => {
    const one = { routes: baseCluster.routes.slice(0, 1) };
    expect(isolation.cells(context(one)).some(({ part }) => part === 'concurrent')).toBe(false);
    const { mysql: _, ...without } = context(one).cluster;
    expect(isolation.notApplicable({ ...context(), cluster: without })).toMatch(/MySQL.*two users/);
    const ctx = contextOf();
    expect(isolation.worstCase({ check: 'isolation', node: 'aisbf-1', part: 'concurrent' }, ctx)).toEqual({
      requests: 16,
      completions: 16,
    });
    expect(isolation.needs(ctx)).toEqual([['spends']]);
  });
});
