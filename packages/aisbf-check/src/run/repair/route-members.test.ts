import { expect, test } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { http, instead } from '../../../testing/stored/edits.js';
import { runOf } from '../../../testing/stored/incidents.js';
import { hasLeftItsRoutes, type RouteMembers, routeMembersOf } from './route-members.js';

const routes = (listed: RouteMembers['listed'], more: Partial<RouteMembers> = {}): RouteMembers => ({
  declared: ['autoselect/bot'],
  listed: { 'autoselect/bot': ['rotation/chat'], 'rotation/chat': ['beta/m'], ...listed },
  unread: [],
  called: ['beta'],
  ...more,
});
const BOTH = ['alpha/m', 'beta/m'];

test.for([
  ['it left the rotation', routes({}), true],
  ['it is still a member', routes({ 'rotation/chat': BOTH }), false],
  ['its rotation left the autoselect', routes({ 'autoselect/bot': ['beta/m'], 'rotation/chat': BOTH }), true],
  ['only a route that nobody declared has it', routes({ 'rotation/batch': BOTH }), true],
  ['the spec calls another route', routes({ 'rotation/chat': BOTH }, { declared: ['beta/m'] }), false],
  ['a spec now calls it by name', routes({}, { declared: BOTH }), false],
  ['it got a chat', routes({}, { called: ['alpha'] }), false],
  ['the rotation is listed without members', routes({ 'rotation/chat': [] }), false],
  ['a node did not list its autoselects', routes({}, { unread: ['autoselect'] }), false],
  ['a member has a longer name, and the routes form a circle', routes({ 'rotation/chat': ['alpha-2/m', 'autoselect/bot'] }), true],
] as const)('a member of a declared route: %s', ([, later, hasLeft]) => {
  expect(hasLeftItsRoutes('alpha', routes({ 'rotation/chat': BOTH }), later)).toBe(hasLeft);
});

test.for([
  ['no route has it', routes({}), true],
  ['some route has it', routes({ 'rotation/batch': BOTH }), false],
  ['no route was read', routes({}, { declared: [], listed: {}, unread: ['rotation'] }), false],
] as const)('a provider that was called by name: %s', ([, later, hasLeft]) => {
  expect(hasLeftItsRoutes('alpha', routes({}, { declared: BOTH }), later)).toBe(hasLeft);
});

test('a provider that no listing ever named has not left', () => {
  expect(hasLeftItsRoutes('alpha', routes({}), routes({}))).toBe(false);
});

test('an autoselect has the choices, fallback and selector of any node', () => {
  const bot = {
    model_name: 'bot',
    description: '',
    available_models: [{ model_id: 'chat', description: '' }],
    fallback: 'gamma/m',
    selection_model: 'delta/m',
  };
  const listing = (node: string, status: number, body: unknown) => instead(http({ node, path: '/api/autoselect' }), answered(status, body));
  const edits = [
    listing('aisbf-1', 200, { bot }),
    listing('aisbf-2', 200, { bot: { ...bot, fallback: 'spare' } }),
    listing('aisbf-3', 404, {}),
  ];
  const direct = { id: 'beta', model: 'beta/chat-model', identities: ['ops'], expect: { status: 200 } };
  expect(routeMembersOf(runOf({ checks: ['same-inventory', 'specs'], edits, routes: [direct] }).view)).toMatchObject({
    declared: ['beta/chat-model', 'rotation/support-private-rotation'],
    listed: { 'autoselect/bot': ['rotation/chat', 'gamma/m', 'delta/m', 'rotation/spare'] },
    unread: ['autoselect'],
    called: ['alpha', 'beta'],
  });
});
