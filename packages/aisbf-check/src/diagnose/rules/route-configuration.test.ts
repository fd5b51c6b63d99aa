import { describe, expect, it } from 'vitest';
import { answered, unanswered } from '../../../testing/checks/outcomes.js';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, instead, patched, type Where } from '../../../testing/stored/edits.js';
import type { Cluster } from '../../cluster-file/cluster.js';

const ROTATION = 'support-private-rotation';
const ALL = ['aisbf-1', 'aisbf-2', 'aisbf-3'];
const LISTINGS = /^\/(api\/(rotations|autoselect|v1\/providers)|(api\/)?(v1\/)?models)?$/;

const checks = checksNamed('node-health', 'node-models', 'same-inventory', 'consistency', 'route-matrix');
const readOnly: Partial<Cluster> = { allow: [] };

const findingsOf = (edits: readonly Edit[], cluster: Partial<Cluster> = {}) => diagnosedRerun({ checks, edits, cluster }).findings;
const summary = (...setup: Parameters<typeof findingsOf>): readonly string[] =>
  findingsOf(...setup).map(({ severity, title, culprits }) => `${severity}: ${title} [${culprits.map(({ level }) => level).join(' ')}]`);

const on =
  (nodes: readonly string[], path: string | RegExp): Where =>
  (request, stored) =>
    nodes.some((node) => http({ node, path })(request, stored));

const editedJson = (where: Where, reviver: (key: string, value: unknown) => unknown): Edit =>
  patched(where, ({ body }) => ({ body: JSON.stringify(JSON.parse(body, reviver)) }));

/** The listings of these nodes do not name the item. Rotations and autoselects still name it as a member. */
function without(id: string, nodes: readonly string[]): Edit {
  const isItem = (entry: unknown): boolean => entry === id || new RegExp(`"id":"(\\w+/${id}"|${id}/)`).test(JSON.stringify(entry));
  return editedJson(on(nodes, LISTINGS), (key, value) => {
    if (key === id) return undefined;
    return Array.isArray(value) ? value.filter((entry) => !isItem(entry)) : value;
  });
}

const emptied = (id: string, nodes: readonly string[]): Edit =>
  editedJson(on(nodes, /^\/api\/(rotations|autoselect)$/), (key, value) =>
    key === id ? { model_name: id, fallback: 'general', models: [], available_models: [] } : value,
  );

const configured = (id: string, providers: readonly unknown[]): Edit =>
  instead(on(ALL, `/api/rotations/${id}`), answered(200, { providers }));

/** Chats of that model fail on these nodes, directly and through the balancer. */
const chatsFail = (id: string, nodes: readonly string[], status: number, detail: string): Edit =>
  patched(
    (request, stored) =>
      request.kind === 'http' &&
      JSON.stringify(request.body ?? '').includes(id) &&
      nodes.some((node) => http({ node, chat: true })(request, stored) || http({ balancer: node, chat: true })(request, stored)),
    () => ({ status, body: JSON.stringify({ detail }) }),
  );

describe('an item that a declared route needs and only some nodes have', () => {
  const lacking = ['aisbf-1', 'aisbf-3'];

  it.each([
    ['rotation', ROTATION],
    ['autoselect', 'chat-default'],
    ['provider', 'alpha'],
    ['rotation', 'chat-quick'],
  ])('is one finding against the nodes that lack the %s %s, whether they are many or few', (kind, id) => {
    expect(summary([without(id, lacking)], readOnly)).toEqual([
      `error: Only aisbf-2 has ${kind} ${id}, which a declared route needs [aisbf-1 aisbf-3]`,
    ]);
    expect(summary([without(id, ['aisbf-3'])], readOnly)).toEqual([`error: aisbf-3 lacks ${kind} ${id}, which a route needs [aisbf-3]`]);
  });

  it('does not say that only one node has the item while another node does not respond', () => {
    const edits = [without(ROTATION, ['aisbf-1']), instead(http({ node: 'aisbf-3' }), unanswered('refused'))];
    expect(summary(edits, readOnly)).toContain(`error: aisbf-1 lacks rotation ${ROTATION}, which a route needs [aisbf-1]`);
  });

  it('explains the failed chats and consistency specs', () => {
    const edits = [without(ROTATION, lacking), chatsFail(ROTATION, lacking, 400, `Rotation '${ROTATION}' not found. Available: []`)];
    const consistency = [
      { id: 'listed', request: 'GET /', project: 'rotations', expect: 'agree' },
      { id: 'present', request: 'GET /', project: `contains(rotations, '${ROTATION}')`, expect: 'equal', value: true },
    ] as const;
    expect(summary(edits, { consistency })).toEqual([expect.stringMatching(/^error: Only aisbf-2 has .* \[aisbf-1 aisbf-3\]$/)]);
  });

  it('does not begin its evidence with the comparisons that fail on the innocent node', () => {
    expect(findingsOf([without(ROTATION, lacking)], readOnly)[0]?.evidence.facts[0]).toBe(
      `missing on aisbf-1 and aisbf-3: rotation ${ROTATION}`,
    );
  });

  it('counts an autoselect without members as lacking', () => {
    expect(summary([emptied('chat-default', lacking), chatsFail('chat-default', lacking, 502, 'All autoselect models failed')])).toEqual([
      'error: Only aisbf-2 has members in autoselect chat-default, which a declared route needs [aisbf-1 aisbf-3]',
    ]);
  });

  it('is one finding for several items, also if the filled autoselect has another fallback', () => {
    expect(summary([without(ROTATION, lacking), emptied('coding-default', lacking), without('alpha', lacking)], readOnly)).toEqual([
      expect.stringMatching(/^error: Only aisbf-2 has .* \[aisbf-1 aisbf-3\]$/),
    ]);
  });

  it('does not hide another difference of the node that has it', () => {
    const otherEndpoint = editedJson(on(['aisbf-2'], '/api/v1/providers'), (key, value) => (key === 'endpoint' ? 'http://old' : value));
    expect(summary([without(ROTATION, lacking), otherEndpoint], readOnly)).toContain(
      'error: aisbf-2 reports different providers than aisbf-1 and aisbf-3 [aisbf-2]',
    );
  });

  it('leaves the decision to the majority if no declared route needs it', () => {
    expect(summary([without(ROTATION, lacking)], { ...readOnly, routes: [] })).toEqual([
      'error: aisbf-2 reports different rotations than aisbf-1 and aisbf-3 [aisbf-2]',
    ]);
  });
});

describe('what no node has', () => {
  const noneOf = (kind: string): Edit => editedJson(on(ALL, '/'), (key, value) => (key === kind ? [] : value));

  it('is one finding if it is every provider', () => {
    const chats = ['alpha/', 'beta/', 'gamma/', ROTATION, 'chat-default', 'coding-default'];
    const edits = [noneOf('providers'), ...chats.map((model) => chatsFail(model, ALL, 400, "Provider 'alpha' not found"))];
    expect(summary(edits)).toEqual(['critical: No node has any provider [providers.json]']);
  });

  it('is one finding if it is every rotation', () => {
    const chats = [ROTATION, 'chat-default', 'coding-default'].map((model) => chatsFail(model, ALL, 400, "Rotation 'r' not found"));
    expect(summary([noneOf('rotations'), ...chats])).toEqual(['critical: No node has any rotation [rotations.json]']);
  });

  it('is one finding for all routes that name the same provider', () => {
    const edits = [without('alpha', ALL), chatsFail('alpha/', ALL, 400, "Provider 'alpha' not found")];
    expect(summary(edits)).toEqual([
      expect.stringMatching(/^error: Routes .* name a provider that no node has .*support-private.*direct-alpha]$/),
    ]);
  });
});

describe('a declared route without members', () => {
  const empty = (route: string): readonly string[] => [`error: Route ${route} is empty: it has no member to serve a chat [${route}]`];

  it('is one error for an autoselect, with and without chats', () => {
    const edits = [emptied('chat-default', ALL), chatsFail('chat-default', ALL, 502, 'All autoselect models failed')];
    expect(summary(edits)).toEqual(empty('chat-default'));
    expect(summary(edits, readOnly)).toEqual(empty('chat-default'));
  });

  it('is an error for a rotation without providers, and for an autoselect of such rotations', () => {
    const withoutProviders = (id: string): readonly Edit[] => [emptied(id, ALL), configured(id, [])];
    expect(summary(withoutProviders(ROTATION), readOnly)).toEqual(empty('support-private'));
    expect(summary(['chat-quick', 'chat-thorough'].flatMap(withoutProviders), readOnly)).toEqual(empty('chat-default'));
    expect(summary(withoutProviders('chat-quick'), readOnly)).toEqual([]);
  });

  it('is no difference between the nodes if one of them does not show its members', () => {
    const silent = instead(on(['aisbf-2'], `/api/rotations/${ROTATION}`), unanswered('reset'));
    expect(summary([emptied(ROTATION, ALL), configured(ROTATION, []), silent], readOnly)).toEqual(empty('support-private'));
  });

  it('is not a rotation whose member uses all models of its provider, nor one that was not read', () => {
    expect(summary([emptied(ROTATION, ALL), configured(ROTATION, [{ provider_id: 'alpha', models: [] }])], readOnly)).toEqual([]);
    expect(summary([emptied(ROTATION, ALL)], readOnly)).toEqual([]);
  });
});

describe('a node without any rotation', () => {
  const ROTATIONS = [ROTATION, 'chat-quick', 'chat-thorough', 'coding-quick', 'coding-thorough'];
  const withoutAll = (nodes: readonly string[]): readonly Edit[] => ROTATIONS.map((id) => without(id, nodes));
  const READ_FILE_AND_LOG = /^Read rotations\.json and the startup log of /;

  it.each([
    ['routes need rotations', readOnly],
    ['no route needs one', { ...readOnly, routes: [] }],
  ])('is reported as such if %s, whether such nodes are many or few', (_, cluster) => {
    expect(summary(withoutAll(['aisbf-3']), cluster)).toEqual(['error: aisbf-3 has no rotations at all [aisbf-3]']);
    expect(findingsOf(withoutAll(['aisbf-1', 'aisbf-3']), cluster)).toMatchObject([
      {
        id: 'node-config-differs',
        title: 'aisbf-1 and aisbf-3 have no rotations at all',
        firstCheck: expect.stringMatching(READ_FILE_AND_LOG),
      },
    ]);
  });

  it('is distinguished from a node that lacks one rotation', () => {
    const findings = findingsOf([...withoutAll(['aisbf-1']), without(ROTATION, ['aisbf-3'])], readOnly);
    expect(findings.map(({ title, firstCheck }) => [title, firstCheck]).toSorted()).toEqual([
      [expect.stringMatching(/^aisbf-1 has no rotations/), expect.stringMatching(READ_FILE_AND_LOG)],
      [`aisbf-3 lacks rotation ${ROTATION}, which a route needs`, expect.stringMatching(/^The dashboard saves/)],
    ]);
  });

  it('lacks one rotation if the others have only that', () => {
    const edits = [...ROTATIONS.slice(1).map((id) => without(id, ALL)), without(ROTATION, ['aisbf-3'])];
    const routes = [{ id: 'x', model: `rotation/${ROTATION}`, identities: ['ops'], expect: { status: 200 } }];
    expect(findingsOf(edits, { ...readOnly, routes })).toMatchObject([{ firstCheck: expect.stringMatching(/^The dashboard saves/) }]);
  });

  it('has a counterpart for autoselects', () => {
    expect(findingsOf([without('chat-default', ['aisbf-3']), without('coding-default', ['aisbf-3'])], readOnly)).toMatchObject([
      { title: expect.stringMatching(/^aisbf-3 has no autoselects/), firstCheck: expect.stringMatching(/^Read autoselect\.json/) },
    ]);
  });
});
