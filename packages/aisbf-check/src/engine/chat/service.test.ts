import { expect, test } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { stored } from '../../../testing/stored/records.js';
import { type Exchange, exchangeOf } from '../../contracts/exchange.js';
import type { RankedMember } from '../../contracts/route.js';
import { memberName } from '../../model/member-result.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { serviceOf } from './service.js';

const { ctx } = diagnosed(stored('spare-serves-on-one-node')).view;

interface Reply {
  readonly model: string;
  readonly id?: string;
}

function chat(called: string, reply: Reply): Exchange {
  const [provider = ''] = called.split('/');
  const request: HttpRequest = {
    kind: 'http',
    key: called,
    effect: 'spends',
    factors: provider === 'rotation' ? {} : { provider },
    to: { kind: 'node', id: 'n1' },
    bearer: { kind: 'none' },
    method: 'POST',
    path: '/api/v1/chat/completions',
    body: { model: called },
    chat: { kind: provider === 'rotation' ? 'rotation' : 'direct', providers: ['oak', 'elm'] },
  };
  const outcome = answered(200, { ...reply, choices: [{ message: { role: 'assistant', content: 'ok' }, finish_reason: 'stop' }] });
  return exchangeOf(request, { question: request, outcome, attempt: 1, round: 1, at: '', atMs: 0, durationMs: 1 });
}

/** A node writes such a completion for a provider of the type `ollama`. */
const namedBy = (provider: string, model: string): Reply => ({ id: `ollama-${model}-1767225600`, model: `${provider}/${model}` });

const ranked = (provider: string, model: string, tier: number): RankedMember => ({ provider, model, path: [{ index: tier, tier }] });

// The rotation prefers oak. The third column is what oak returns to a direct chat.
test.each<[string, string, Reply, string, Reply, readonly string[], readonly string[]]>([
  ['the first choice adds a version', 'big', { model: 'big' }, 'small', { model: 'big-2026' }, ['oak/big'], []],
  ['the spare adds a version', 'big', { model: 'big' }, 'small', { model: 'small-2026' }, ['elm/small'], ['oak/big']],
  ['the name of the spare is longer', 'big', { model: 'big' }, 'big-mini', { model: 'big-mini-2026' }, ['elm/big-mini'], ['oak/big']],
  ['the first choice is an alias', 'latest', { model: 'big-2026' }, 'big', { model: 'big-2026' }, ['oak/latest', 'elm/big'], []],
  ['the names are equal', 'big', { model: 'big' }, 'big', { model: 'big' }, ['oak/big', 'elm/big'], []],
  ['the first choice would name itself', 'big', namedBy('oak', 'big'), 'big', { model: 'big' }, ['elm/big'], ['oak/big']],
  ['the spare names itself', 'big', { model: 'big' }, 'big', namedBy('elm', 'other'), ['elm/big'], ['oak/big']],
  ['no member has that model', 'big', { model: 'big' }, 'small', { model: 'other' }, [], []],
])('reads who has replied if %s', (_, first, direct, spare, reply, responders, passedOver) => {
  const members = [ranked('oak', first, 0), ranked('elm', spare, 1)];
  const service = serviceOf(ctx, [members], [chat(`oak/${first}`, direct)], chat('rotation/shop', reply));
  expect([service.responders.map(memberName), service.passedOver.map(memberName)]).toEqual([responders, passedOver]);
});
