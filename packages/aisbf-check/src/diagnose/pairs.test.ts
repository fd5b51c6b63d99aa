import { expect, it } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { type Edit, http, httpOf, instead, patched, type Where } from '../../testing/stored/edits.js';
import { namedIn } from '../../testing/stored/random-names.js';
import {
  both,
  counted,
  lost,
  responding,
  servedFromCache,
  serverError,
  unknownToken,
  withModel,
} from '../../testing/stored/scenarios/parts.js';
import { diagnosedWith } from '../../testing/stored/scenarios/scenario.js';
import type { Outcome } from '../model/observation.js';

/** A finding, and the record that shows it or the responses that do. */
type Part = readonly [id: string, shownBy: string | readonly Edit[]];

/** What a node returns, directly and through the balancer, which still names it. */
const returns = (node: string, where: Where, outcome: Outcome): Edit =>
  patched(
    both(where, (request, one) => [http({ node }), http({ balancer: node })].some((on) => on(request, one))),
    (_, one) => httpOf({ ...one, outcome }) ?? {},
  );

const asUser: Where = (request) =>
  request.kind === 'http' && (request.bearer.kind === 'ephemeral' || (request.bearer.kind === 'identity' && request.bearer.id !== 'ops'));
const BAD_GATEWAY = '<h1>502 Bad Gateway</h1>';
const noConnection = answered(500, { detail: 'All connection attempts failed' });

const down = (node: string): Part => [
  'node-unreachable',
  [returns(node, http(), answered(502, BAD_GATEWAY)), instead(http({ node }), lost('refused'))],
];
const errors: Part = ['node-completions-fail', [returns('aisbf-2', http({ chat: true }), serverError)]];
const stranger = (node: string): Part => ['node-on-another-database', [returns(node, asUser, unknownToken)]];
const scope: Part = [
  'token-lacks-scope',
  [
    patched(http({ identity: 'alice', path: /^\/api\/u\/alice\// }), () => ({
      status: 403,
      body: '{"error":"This token does not have API access."}',
    })),
  ],
];
const provided: Part = ['provider-down-covered', [instead(withModel(/"gamma\//), noConnection)]];
const cutOff: Part = ['node-cannot-reach-provider', [returns('aisbf-1', withModel(/"alpha\//), noConnection)]];
const disabled = (node: string): Part => [
  'node-disabled-provider',
  [returns(node, withModel(/"alpha\//), answered(503, { detail: 'Provider temporarily unavailable' }))],
];
const lacks: Part = [
  'node-config-differs',
  [patched(http({ node: 'aisbf-2', path: /^\/(api\/rotations)?$/ }), ({ body }) => ({ body: body.replaceAll('chat-quick', 'chat-fast') }))],
];
const dead: Part = [
  'balancer-keeps-dead-node',
  [
    instead(
      counted(http({ balancer: true, path: '/' }), (nth) => nth % 4 === 3),
      answered(502, BAD_GATEWAY, { servedBy: { raw: '10.0.0.9:1' } }),
    ),
  ],
];
/** Its entry is looked for under its own prefix, then under ours. */
const neighbour: Part = [
  'prefix-shared-with-environment',
  [
    responding((response, { question }) => {
      if (response.kind !== 'bracket' || question.factors.environment !== 'staging') return undefined;
      const ttl = (nth: number): Outcome => ({ kind: 'answered', answer: { kind: 'redis', ttl: nth === 0 ? -2 : 600 } });
      return { ...response, after: response.after.map((read, nth) => ({ ...read, outcome: ttl(nth) })) };
    }),
  ],
];

const prefix: Part = ['response-prefix-is-default', 'default-response-prefix@earlier'];
const memory: Part = ['node-uses-another-cache', 'node-memory-cache@earlier'];
const missing: Part = ['route-missing', 'route-missing@earlier'];
const misses: Part = ['balancer-misses-node', 'balancer-misses-node@earlier'];

/** One of the two may be a record. Later edits win over earlier ones, so the fault that hides more comes second. */
const pairs: readonly (readonly [Part, Part])[] = [
  [stranger('aisbf-2'), down('aisbf-3')],
  [prefix, neighbour],
  [memory, stranger('aisbf-2')],
  [prefix, scope],
  [missing, down('aisbf-3')],
  [memory, provided],
  [['node-authentication-disabled', 'node-auth-off@earlier'], lacks],
  [memory, dead],
  [misses, stranger('aisbf-1')],
  [scope, stranger('aisbf-2')],
  [['provider-down', 'provider-down@earlier'], down('aisbf-3')],
  [missing, neighbour],
  [prefix, lacks],
  [misses, scope],
  [prefix, errors],
  [['provider-too-expensive', 'provider-too-expensive@earlier'], cutOff],
  [['balancer-fails', 'balancer-ejects-every-node@earlier'], lacks],
  [['node-drops-connections', 'node-flaps@earlier'], down('aisbf-1')],
  [['node-disabled-provider', 'node-disabled-provider@earlier'], errors],
  [disabled('aisbf-3'), stranger('aisbf-3')],
  [['node-long-responses-stall', 'node-loses-long-responses@aisbf-2'], disabled(namedIn('node-loses-long-responses@aisbf-2', 'aisbf-1'))],
];

const checks = [
  'node-health',
  'node-models',
  'identities',
  'same-inventory',
  'shared-database',
  'shared-cache',
  'prefix-isolation',
  'balancer-parity',
  'route-matrix',
  'cost',
];

it.each(pairs.map((pair) => ({ pair, title: pair.map(([id]) => id).join(' and ') })))('$title are two findings', ({ pair }) => {
  const [record = 'healthy-lab'] = pair.flatMap(([, shownBy]) => (typeof shownBy === 'string' ? [shownBy] : []));
  const edits = pair.flatMap(([, shownBy]) => (typeof shownBy === 'string' ? [] : shownBy));
  const { findings } = diagnosedWith({ record, checks, edits: [servedFromCache(record), ...edits] });
  expect(findings.map(({ id }) => id).toSorted(), findings.map(({ title }) => title).join('; ')).toEqual(pair.map(([id]) => id).toSorted());
});
