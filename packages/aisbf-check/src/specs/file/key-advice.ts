import type { z } from 'zod';
import { isTypoOf } from '../../model/did-you-mean.js';
import { chatSchema, conditionsSchema, defaultsSchema, expectSchema, specSchema, stepSchema } from './spec-schema.js';

// People guess keys from other test tools. No edit distance leads from those to ours.

/** Each pattern is for a key in lower case, without `_`, `-` and `$`. The first that matches counts. */
type Advice = readonly (readonly [guess: RegExp, write: string])[];

const OF_STEP: Advice = [
  [/^(method|path|url|endpoint|http|get|post|put|patch|delete)$/, 'request: METHOD /path'],
  [/^(assert(ion)?s?|checks?|response|should|then|verify|validate|conditions|expect(ed|ation).*)$/, 'expect'],
  [/^(user(name|s)?|identit(y|ies)|token|auth(orization)?|apikey|bearer)$/, 'as: IDENTITY, with an identity of the cluster file'],
  [/^(nodes?|targets?|hosts?|via|through)$/, 'on: nodes, balancer, or ids of nodes'],
  [/^(params|parameters|qs|queryparams)$/, 'query'],
  [/^(data|payload)$/, 'json'],
  [/^(save|extract|store|register)$/, 'capture'],
  [/^(wait|poll|eventually|until)$/, 'within: 2s'],
  [/^(route|completion)$/, 'chat: { model: ROUTE, prompt: TEXT }'],
  [/^embed(dings?)?$/, 'request: POST /api/u/{{username}}/embeddings, with json'],
];

const OF_SPEC: Advice = [
  [/^(retry|retries|attempts|repeats?|times)$/, 'passes: 2 of 3'],
  [/^(test(name)?|title|id|it|description)$/, 'name, or a # comment'],
  [/^(vars|variables|matrix|foreach|cases|examples|models)$/, 'each: { NAME: [VALUES] }'],
  [/^requests$/, 'request, or steps for several'],
  [/^(stages|flow|setup|before)$/, 'steps'],
  [/^(teardown|after|finally)$/, 'cleanup'],
  [/^(disabled|enabled|ignore|todo)$/, 'skip: REASON'],
];

const OF_EXPECT: Advice = [
  [/^(statuscode|httpstatus|code|ok|success)$/, 'status: 200'],
  [/^(error|fails?|rejected|denied|forbidden|unauthorized)$/, 'status: 4xx, or refused: true for a chat'],
  [/ttft|firsttoken/, 'maxFirstTokenMs'],
  [/latency|duration|responsetime|^(max)?(time|ms|timems)$/, 'maxLatencyMs'],
  [/^(providers?|upstream|model|routedto)$/, 'answeredBy: PROVIDER, or servedBy for all members of the route'],
  [
    /^(jsonschema|(response|reply|output)?format|(response|reply|output)schema|isjson|validjson)$/,
    "contentSchema for a chat's reply, or schema for a body",
  ],
  [/^(jsonpath|jmespath|jq|fields?|bodyjson|jsonbody)$/, "json: { JMESPATH: VALUE }, or contentJson for a chat's reply"],
  [/^(text|reply|answer|output|response|message|completion)$/, 'content: { contains: TEXT } for a chat, or body'],
  [/^(tools?|toolname|function(call)?|calls?(tool)?)$/, 'toolCall: NAME'],
  [/^((total)?tokens|usage|(max)?cost)$/, 'maxTokens'],
  [/^contenttype$/, 'headers: { content-type: VALUE }'],
  [/^(same|consisten|identical)/, 'sameOnAllNodes'],
  [/^(stream(s|ed|ing)?|chunks)$/, 'stream: true under chat'],
  [/^(doesnot|not)(contain|include)|^excludes?$/, 'content: { not: { contains: TEXT } } for a chat, or the same under body'],
  [/contain|include/, 'content: { contains: TEXT } for a chat, or the same under body'],
  [/match|regex|pattern/, 'content: { matches: PATTERN } for a chat, or the same under body'],
];

const OF_CHAT: Advice = [
  [/^(system(prompt|message)?|instructions)$/, 'messages: [{ role: system, content: TEXT }, ...]'],
  [/^timeout$/, 'timeoutMs beside chat'],
];

const OF_CONDITIONS: Advice = [
  [/^(regexp?|pattern|tomatch|(starts|ends)with)$/, 'matches: PATTERN'],
  [/^(includes?|has|tocontain|substring)$/, 'contains'],
  [/^(gte?|ge|(tobe)?greater.*|atleast|minimum)$/, 'min, which includes the limit'],
  [/^(lte?|le|(tobe)?less.*|atmost|maximum)$/, 'max, which includes the limit'],
  [/^(eq|is|tobe|toequal)$/, 'equals'],
  [/^(in|anyof|enum)$/, 'oneOf'],
  [/^(notempty|nonempty)$/, 'length: { min: 1 }'],
];

function lookUp(advice: Advice, key: string): string | undefined {
  const word = key.toLowerCase().replace(/[-_$]/g, '');
  const [, text] = advice.find(([guess]) => guess.test(word)) ?? [];
  return text && `write ${text}`;
}

export const adviceForChatField = (key: string): string | undefined => lookUp(OF_CHAT, key);

export const adviceForGuessedCondition = (key: string): string | undefined => lookUp(OF_CONDITIONS, key);

const isKeyOf = ({ shape }: z.ZodObject, key: string): boolean => Object.hasOwn(shape, key);

function adviceUnderExpect(key: string): string | undefined {
  if (isKeyOf(conditionsSchema, key)) return `write content: { ${key}: ... } for a chat, or the same under body`;
  if (key === 'within' || key === 'timeout') return 'write maxLatencyMs, or within beside expect to repeat the step until it passes';
  if (isKeyOf(specSchema, key)) return 'it belongs beside expect, not inside it';
  const isTypo = isTypoOf(key, Object.keys(expectSchema.shape));
  return isTypo ? undefined : lookUp(OF_EXPECT, key);
}

/** Says what was probably meant by a key that this schema lacks. */
function adviceForKey(schema: z.ZodType, key: string): string | undefined {
  if (schema === expectSchema) return adviceUnderExpect(key);
  if (schema !== specSchema && schema !== stepSchema && schema !== defaultsSchema) return undefined;
  if (isKeyOf(chatSchema, key)) return 'it belongs under chat';
  if (isKeyOf(specSchema, key)) return 'it belongs at the top level of a spec';
  return lookUp(schema === specSchema ? [...OF_STEP, ...OF_SPEC] : OF_STEP, key);
}

/** In other tools, the values of these keys have another type. */
const FORMS = new Map([
  ['request', 'request: METHOD /path, with headers and json beside it'],
  ['body', 'json for a body of JSON'],
  ['chat', 'chat: { model: ROUTE, prompt: TEXT }'],
  ['expect', 'one map, such as expect: { status: 200 }'],
]);

export function withAdvice(message: string, { code, path }: z.core.$ZodIssue, schema: z.ZodType, key: string): string {
  if (code === 'invalid_union' && key === 'sameOnAllNodes') return 'must be true, or a JMESPath expression such as "sort(data[].id)"';
  if (code === 'invalid_type' && path.length <= 1 && FORMS.has(key)) return `${message}; write ${FORMS.get(key)}`;
  const advice = code === 'unrecognized_keys' && path.length === 0 && !key.includes(':') ? adviceForKey(schema, key) : undefined;
  return advice === undefined ? message : `unknown key; ${advice}`;
}
