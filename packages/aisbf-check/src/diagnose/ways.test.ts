import { omit } from 'es-toolkit';
import { describe, expect, it } from 'vitest';
import { answered, unanswered } from '../../testing/checks/outcomes.js';
import { checksNamed } from '../../testing/stored/checks-named.js';
import { diagnosed, diagnosedRerun } from '../../testing/stored/diagnosed.js';
import { type Edit, http, httpOf, instead, patched, sql, type Where } from '../../testing/stored/edits.js';
import { healthy, stored } from '../../testing/stored/records.js';
import type { RunView } from '../judge/run-view.js';
import type { Outcome } from '../model/observation.js';
import type { Rule } from './rule.js';
import { balancerUpstreams } from './rules/balancer-upstreams.js';
import { definitionRules } from './rules/definition-rules.js';

const definitions = (...ids: readonly string[]): Pick<Rule, 'propose'> => ({
  propose: (view) => definitionRules.filter(({ id }) => ids.includes(id)).flatMap((rule) => rule.propose(view)),
});
const claimed = (rule: Pick<Rule, 'propose'>, view: RunView): readonly string[] => rule.propose(view).map(({ finding }) => finding.id);

const node = 'aisbf-3';
const timedOut: Outcome = { kind: 'unanswered', class: 'headers-timeout', message: 'no response' };
const both =
  (one: Where, other: Where): Where =>
  (request, seen) =>
    one(request, seen) && other(request, seen);
/** These probes keep the response of the healthy lab, whatever an earlier edit made of it. */
const asStored = (where: Where): Edit =>
  instead(where, ({ question, outcome }) => healthy().observations.find((one) => one.question.key === question.key)?.outcome ?? outcome);

describe('the link from the balancer to a node', () => {
  const checks = checksNamed('node-health', 'node-models', 'balancer-parity');
  const badGateway = (where: Where): Edit =>
    patched(where, ({ headers }) => ({
      status: 502,
      headers: { ...headers, 'content-type': 'text/html' },
      body: '<h1>502 Bad Gateway</h1>',
    }));
  const itsShare = http({ balancer: node });
  const claimedWith = (edits: readonly Edit[]) => claimed(balancerUpstreams, diagnosedRerun({ checks, edits }).view);

  it('is blamed if every request through the balancer to a healthy node fails', () => {
    expect(claimedWith([badGateway(itsShare)])).toEqual(['balancer-cannot-reach-node']);
  });

  it('is not blamed if only some of those requests fail', () => {
    let nth = 0;
    expect(claimedWith([badGateway(both(itsShare, () => nth++ % 2 === 0))])).toEqual([]);
  });

  it.each<readonly [string, readonly Edit[]]>([
    ['the node itself answers 500', [patched(itsShare, () => ({ status: 500, body: 'Internal Server Error' }))]],
    ['every share fails', [badGateway(http({ balancer: true }))]],
    [
      'nobody names the upstream',
      [
        badGateway(itsShare),
        (one) => {
          const response = httpOf(one);
          return response && { outcome: { kind: 'answered', answer: omit(response, ['servedBy']) } };
        },
      ],
    ],
    ['the node does not answer directly', [badGateway(itsShare), instead(http({ node, path: '/health' }), unanswered('refused'))]],
    ['the node drops a direct question', [badGateway(itsShare), instead(http({ node, path: '/api/models' }), unanswered('reset'))]],
  ])('is not blamed if %s', (_, edits) => {
    expect(claimedWith(edits)).toEqual([]);
  });
});

describe('the link from a node to the database', () => {
  const rule = definitions('node-cannot-reach-database', 'no-node-reaches-database');
  const checks = checksNamed('node-health', 'identities', 'shared-database');
  const serverError = answered(500, 'Internal Server Error', { headers: { 'content-type': 'text/plain' } });
  const stranger: Where = (request) => request.kind === 'http' && request.bearer.kind === 'wrong';
  const user: Where = (request) => request.kind === 'http' && request.bearer.kind === 'identity' && request.bearer.id !== 'ops';
  /** Every token but the global one must be looked up. */
  const lookUp: Where = (request, seen) =>
    stranger(request, seen) || user(request, seen) || (request.kind === 'http' && request.bearer.kind === 'ephemeral');
  const here = (where: Where): Where => both(http({ node }), where);
  const claimedWith = (...edits: readonly Edit[]) =>
    claimed(rule, diagnosedRerun({ checks, edits: [instead(here(lookUp), serverError), ...edits] }).view);

  it('is blamed if every token that must be looked up ends in an error on one node', () => {
    expect(claimedWith()).toEqual(['node-cannot-reach-database']);
  });

  it('is blamed if the first look-ups time out, and later ones end in an error', () => {
    const { view } = diagnosed(stored('node-cut-from-mysql@aisbf-3'));
    expect(view.cases.some(({ test, result }) => test.check === 'identities' && result.code === 'no-answer')).toBe(true);
    expect(claimed(rule, view)).toEqual(['node-cannot-reach-database']);
  });

  it.each<readonly [string, Edit]>([
    ['strangers are refused as they should be', asStored(stranger)],
    ['a stranger is let in', instead(here(stranger), answered(200, { status: 'ok' }))],
    ['one of its users gets in', asStored(http({ identity: 'alice' }))],
    ['the same happens on every node', instead(user, serverError)],
    ['the database does not answer us either', instead(sql(), unanswered('store-refused'))],
    ['its users are refused', instead(here(user), answered(403, { error: 'Invalid authentication token' }))],
  ])('is not blamed if %s', (_, edit) => {
    expect(claimedWith(edit)).toEqual([]);
  });
});

describe('the link from a node to what its chats need', () => {
  const checks = checksNamed('node-health', 'node-models', 'route-matrix');
  const chats = http({ node, chat: true });
  const over =
    (provider: string): Where =>
    (request) =>
      request.factors.provider === provider;
  const hanging = [instead(chats, timedOut), instead(http({ node, path: /models$/ }), timedOut)];
  const claimedWith = (...edits: readonly Edit[]) =>
    claimed(definitions('node-requests-hang'), diagnosedRerun({ checks, edits: [...hanging, ...edits] }).view);

  it('is blamed if the node accepts every chat and responds to none', () => {
    expect(claimedWith()).toEqual(['node-requests-hang']);
  });

  it.each<readonly [string, Edit]>([
    [
      'a connection was lost',
      instead(
        both(http({ node }), (request) => request.kind === 'http' && request.fresh === true),
        unanswered('reset'),
      ),
    ],
    ['a chat was reset', instead(both(chats, over('beta')), unanswered('reset'))],
    ['one chat came out well', asStored(both(http({ node, chat: true, identity: 'ops' }), over('alpha')))],
    ['every node leaves chats waiting', instead(http({ chat: true }), timedOut)],
    ['health is not answered either', instead(http({ node }), timedOut)],
    ['one provider alone is waited for', asStored(both(chats, (request, seen) => !over('alpha')(request, seen)))],
  ])('is not blamed if %s', (_, edit) => {
    expect(claimedWith(edit)).toEqual([]);
  });
});
