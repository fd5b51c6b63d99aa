/** The public API for writing custom checks: `import { ... } from 'aisbf-check/checks'`. Names from `compat` keep older checks working. */

export { defineCheck } from '../compat/current-check.js';
export {
  answerView,
  askedNodes,
  type BracketQuestion,
  chatQuestion,
  getQuestion,
  type HttpQuestion,
  httpAnswerOf,
  type Question,
  questionKey,
  type RedisQuestion,
  type SqlQuestion,
  type VerdictCode,
} from '../compat/deprecated-aliases.js';
export type { Seen } from '../compat/earlier-check.js';
export { nodeEndpoint, readerOf } from '../compat/endpoint.js';
export type { Check } from '../compat/public-types.js';
export { type Settled, settle } from '../compat/settle.js';
export { httpResponseOf, responseView } from '../contracts/http-response.js';
export type { CheckContext, Cost } from '../engine/check.js';
export type { Reading } from '../engine/endpoint.js';
export { type Attempt, afterAll, attempt, end, type Judging, observe, observeAll, type Responses, together } from '../engine/judging.js';
export { globalIdentities, identityOf, probedNodes, userIdentities } from '../engine/nodes.js';
export { type ChatOptions, chatRequest } from '../engine/probes/chat.js';
export { asIdentity, asNobody, type GetOptions, getRequest, tokenProbe, toNode } from '../engine/probes/http.js';
export { answered, jsonOf, type Response } from '../engine/responses.js';
export { fail, needMissing, notEvaluated, pass, unknown, worst } from '../engine/results.js';
export { withoutResponse } from '../engine/without-response.js';
export { type CaseId, type CaseId as CellId, caseId, caseId as cellId } from '../model/case-id.js';
export { type KeyParts, requestKey } from '../model/key.js';
export type { BracketRequest, Factors, HttpRequest, ProbeRequest, RedisRequest, SqlRequest } from '../model/probe-request.js';
export type { Layer, Severity, TestCase, TestCase as Cell } from '../model/test-case.js';
export type { ResultStatus, ResultStatus as VerdictStatus, TestResult, TestResult as Verdict } from '../model/test-result.js';
