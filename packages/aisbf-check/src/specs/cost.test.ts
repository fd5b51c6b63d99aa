import { expect, it } from 'vitest';
import { contextWithSpec } from '../../testing/specs/simulate.js';
import { specs, usualSpecCost } from '../checks/verify/specs/check.js';
import { costCounter } from '../engine/cost-parts.js';
import { maxOwnRequests } from './cost.js';

const ON_N1 = { check: 'specs', part: 's', node: 'n1', entry: 'direct', identity: 'ops' } as const;
const chat = (model: string, more = '') => `chat: { model: "${model}", prompt: hi, ${more} }`;
const steps = (...keys: string[]) => `steps: [{ ${keys.join(' }, { ')} }]`;
const [DIRECT, ROTATION, STREAM] = [chat('alpha/m'), chat('rotation:r'), chat('alpha/m', 'stream: true')];
const COMPARED = 'expect: { status: 200, sameOnAllNodes: id }';
const READS_BEFORE_CHAT = 5;

it.each<[keys: string, maxReads: number, maxChats: number, usualRequests: number, ofRepeat: number]>([
  ['request: GET /x', 1, 0, 1, 1],
  ['request: GET /x, expect: { status: 403 }', 1, 0, 1, 1],
  [steps('request: GET /x', 'sql: SELECT 1'), 1, 0, 1, 2],
  [steps('request: GET /x', 'request: GET /y, on: others, as: desk'), 7, 0, 3, 3],
  [`request: GET /x, ${COMPARED}`, 4, 0, 1, 3],
  [`request: "GET /{{unique}}", ${COMPARED}`, 4, 0, 3, 3],
  [`request: "GET /{{node}}/{{lbraces}}", ${COMPARED}`, 4, 0, 3, 3],
  [`request: "GET /{{lbraces}}", ${COMPARED}`, 4, 0, 1, 3],
  [steps('request: PUT /x, as: alice'), 5, 0, 2, 1],
  [DIRECT, READS_BEFORE_CHAT, 2, 1, 2],
  [`${DIRECT}, passes: 2 of 3`, READS_BEFORE_CHAT, 6, 3, 6],
  [`${DIRECT}, within: 1s`, READS_BEFORE_CHAT, 22, 1, 22],
  [`${DIRECT}, expect: { refused: true }`, READS_BEFORE_CHAT + 3, 2, 1, 2],
  [`${DIRECT}, ${COMPARED}`, 3 * READS_BEFORE_CHAT, 8, 1, 6],
  [STREAM, READS_BEFORE_CHAT, 3, 1, 2],
  [steps(DIRECT, DIRECT), READS_BEFORE_CHAT, 4, 2, 4],
  [steps(DIRECT, STREAM), 2 * READS_BEFORE_CHAT, 5, 2, 4],
  [steps(chat('alpha/{{node}}'), chat('alpha/{{node}}')), 2 * READS_BEFORE_CHAT, 4, 2, 4],
  [steps(DIRECT, `${DIRECT}, on: others`), 3 * READS_BEFORE_CHAT, 6, 3, 6],
  // tests/diagnosis/simulated/members.test.ts compares the plan of a rotation with what a run sends.
  [ROTATION, READS_BEFORE_CHAT + 16, 68, 12, 2],
  ['request: POST /api/v1/chat/completions, json: { model: alpha/m }', READS_BEFORE_CHAT, 20, 9, 2],
])('the plan for %s has at most %i reads and %i chats, and usually %i requests', (keys, reads, completions, usual, ofRepeat) => {
  const ctx = contextWithSpec(`as: ops, ${keys}`);
  expect({
    max: specs.worstCase(ON_N1, ctx),
    usual: costCounter()(usualSpecCost(ON_N1, ctx)).requests,
    ofRepeat: ctx.cluster.specs?.map((spec) => maxOwnRequests(ctx, spec, ON_N1)),
  }).toEqual({ max: { requests: reads + completions, completions }, usual, ofRepeat: [ofRepeat] });
});

it.each([
  ['request: GET /x', 0],
  [DIRECT, 1],
])('%s usually costs %i chats', (keys, chats) => {
  expect(costCounter()(usualSpecCost(ON_N1, contextWithSpec(`as: ops, ${keys}`))).completions).toBe(chats);
});

it('comparing the members of a route costs at most 16 chats', () => {
  const ctx = contextWithSpec(`as: ops, ${ROTATION}`, { isRepetition: true });
  expect(specs.worstCase(ON_N1, ctx)).toEqual({ requests: 16 + READS_BEFORE_CHAT, completions: 16 });
});
