/** Deprecated aliases that keep custom checks working. Earlier versions called a request a "question", and a response an "answer". */

import { httpResponseOf, responseView } from '../contracts/http-response.js';
import { probedNodes } from '../engine/nodes.js';
import { chatRequest } from '../engine/probes/chat.js';
import { getRequest } from '../engine/probes/http.js';
import { requestKey } from '../model/key.js';
import type { BracketRequest, HttpRequest, ProbeRequest, RedisRequest, SqlRequest } from '../model/probe-request.js';
import type { TestResult } from '../model/test-result.js';

/** @deprecated Use {@link getRequest}. */
export const getQuestion = getRequest;
/** @deprecated Use {@link chatRequest}. */
export const chatQuestion = chatRequest;
/** @deprecated Use {@link requestKey}. */
export const questionKey = requestKey;
/** @deprecated Use {@link probedNodes}. */
export const askedNodes = probedNodes;
/** @deprecated Use {@link responseView}. */
export const answerView = responseView;
/** @deprecated Use {@link httpResponseOf}. */
export const httpAnswerOf = httpResponseOf;

/** @deprecated Use {@link ProbeRequest}. */
export type Question = ProbeRequest;
/** @deprecated Use {@link HttpRequest}. */
export type HttpQuestion = HttpRequest;
/** @deprecated Use {@link SqlRequest}. */
export type SqlQuestion = SqlRequest;
/** @deprecated Use {@link RedisRequest}. */
export type RedisQuestion = RedisRequest;
/** @deprecated Use {@link BracketRequest}. */
export type BracketQuestion = BracketRequest;
/**
 * The code of a result. It can be any string, because each check defines its own codes.
 * @deprecated Use `TestResult['code']`.
 */
export type VerdictCode = TestResult['code'];
