/** The entry point `aisbf-check/checks`, for a team's own checks. `docs/reference/api.md` describes each value. */

export type { Check, CheckContext, Cost } from '../engine/check.js';
export { attempt, end, type Judging, observe, observeAll, together } from '../engine/judging.js';
export { globalIdentities, identityOf, probedNodes, userIdentities } from '../engine/nodes.js';
export { chatRequest } from '../engine/probes/chat.js';
export { asIdentity, asNobody, getRequest, toNode } from '../engine/probes/http.js';
export { answered, jsonOf } from '../engine/responses.js';
export { fail, notEvaluated, pass, unknown } from '../engine/results.js';
export { caseId } from '../model/case-id.js';
export type { Observation } from '../model/observation.js';
export type { HttpRequest, ProbeRequest } from '../model/probe-request.js';
export type { TestCase } from '../model/test-case.js';
export type { TestResult } from '../model/test-result.js';
export { defineCheck } from './own/define-check.js';
