import { expect, it } from 'vitest';
import { specCluster } from '../../../testing/specs/spec-cluster.js';
import { specsOf } from './load-specs.js';

const CHAT = 'as: ops, chat: { model: a/b, prompt: Hi }';

it.each([
  ['method: GET', 'write request: METHOD /path'],
  ['request: { url: /a }', 'write request: METHOD /path'],
  ['request: POST /a, body: { a: 1 }', 'write json'],
  ['chat: Hi', 'write chat: { model'],
  ['steps: [{ request: GET /, passes: 1 of 2 }]', 'belongs at the top level of a spec'],
  ['steps: [{ request: GET /, assert: {} }]', 'write expect'],
  [`${CHAT}, user: a`, 'write as: IDENTITY'],
  [`${CHAT}, stream: true`, 'belongs under chat'],
  [`${CHAT}, retries: 2`, 'write passes'],
  [`${CHAT}, expect: [{ status: 200 }]`, 'write one map'],
  [`${CHAT}, expect: { contains: a }`, 'write content: { contains'],
  [`${CHAT}, expect: { notContains: a }`, 'write content: { not: { contains'],
  [`${CHAT}, expect: { status_code: 200 }`, 'write status'],
  [`${CHAT}, expect: { latency: 200 }`, 'write maxLatencyMs'],
  [`${CHAT}, expect: { survives: [node] }`, 'belongs beside expect'],
  [`${CHAT}, expect: { content: { regex: a } }`, 'write matches'],
  [`${CHAT}, expect: { content: { topic: a } }`, 'write contentJson'],
  [`${CHAT}, expect: { maxLatency: 1 }`, 'did you mean maxLatencyMs?'],
  [`${CHAT}, expect: { sameOnAllNodes: { json: a } }`, 'a JMESPath expression'],
  [`${CHAT}, expect: { colour: red }`, 'use one of status'],
])('the error for { %s } says: %s', (keys, advice) => {
  expect(() => specsOf(`- { name: a, ${keys} }`, specCluster)).toThrow(advice);
});
