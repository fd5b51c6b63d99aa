import { isEqual, omit, pick, pickBy } from 'es-toolkit';
import { omitUndefined } from '../../support/omit-undefined.js';
import { type Assertion, type ExpectedCall, requiredCalls, type Spec, type Step } from '../../team-files/cluster-file/spec-calls.js';
import { capturesReply, turnKeysOf } from '../../team-files/cluster-file/turns.js';
import type { WrittenSpec } from '../../topology/spec.js';

type Body = NonNullable<Extract<Step['action'], { kind: 'request' }>['body']>;

function writtenBody(body: Body): WrittenSpec {
  if (body.kind === 'json') return { json: body.value };
  if (body.kind === 'form') return { form: body.fields };
  if (body.kind === 'text') return { body: body.text };
  return { multipart: Object.fromEntries(body.fields.map(({ name, value }) => [name, value])) };
}

/** A logged request may have fields of these names. Nodes drop them, and in a spec file they mean something else. */
const OWN_CHAT_KEYS = ['file', 'prompt', 'toolResults', 'reply'];

type Chat = Extract<Step['action'], { kind: 'chat' }>;

/** Returns the chat of a later turn, with only the fields that it does not take from the chat before. */
function writtenTurn({ model, fields }: Chat, earlier: Chat | undefined): WrittenSpec | undefined {
  const keys = turnKeysOf([fields['messages']].flat());
  if (keys === undefined || earlier === undefined) return undefined;
  const own = pickBy(omit(fields, ['messages']), (value, key) => key === 'tool_choice' || !isEqual(value, earlier.fields[key]));
  return omitUndefined({ model: model === earlier.model ? undefined : model, ...own, ...keys });
}

function writtenAction({ action, effect }: Step, earlier: Chat | undefined): WrittenSpec {
  switch (action.kind) {
    case 'chat': {
      const { path, headers = {} } = action;
      // A curl command needs its content type, but it cannot hold every header that a step can, such as one with a variable.
      const ofCurl = path === undefined ? [] : ['content-type'];
      const ofStep = omit(headers, ofCurl);
      const turn = writtenTurn(action, earlier);
      return {
        chat: turn ?? { model: action.model, ...omit(action.fields, OWN_CHAT_KEYS) },
        curl: turn ? undefined : path && { path, headers: pick(headers, ofCurl), model: action.isModelLogged && action.modelInBody },
        headers: Object.keys(ofStep).length === 0 ? undefined : ofStep,
        cache: action.allowsCache && 'allow',
        forceStream: action.forceStream,
      };
    }
    case 'request': {
      const { method, path, headers, query, body } = action;
      return { request: `${method} ${path}`, headers, query, ...(body && writtenBody(body)), effect };
    }
    case 'sql':
      return { sql: action.statement };
    case 'redis':
      return { redis: { [action.command]: action.key } };
  }
}

function writtenCalls(all: readonly Assertion[]): unknown {
  if (all.some(({ kind }) => kind === 'noToolCall')) return false;
  const written = (call: ExpectedCall) => omitUndefined({ name: call.name, arguments: call.arguments });
  const required = requiredCalls(all).map(written);
  const forbidden = all.filter((one) => one.kind === 'forbiddenToolCall').map(written);
  const bans = forbidden.length === 0 ? [] : [{ not: forbidden }];
  return all.some(({ kind }) => kind === 'noOtherToolCall') ? { exactly: required, ...bans[0] } : [...required, ...bans];
}

/** Returns the key under `expect` and its value. Assertions that share a key are collected from `all`. */
function writtenAssertion(
  assertion: Exclude<Assertion, { kind: 'answerableCalls' }>,
  all: readonly Assertion[],
): readonly [string, unknown] {
  switch (assertion.kind) {
    case 'status':
      return ['status', assertion.accepted];
    case 'header':
      return ['headers', Object.fromEntries(all.filter((one) => one.kind === 'header').map(({ name, matcher }) => [name, matcher]))];
    case 'json':
      return ['json', Object.fromEntries(all.filter((one) => one.kind === 'json').map(({ expression, matcher }) => [expression, matcher]))];
    case 'sameOnAllNodes':
      return ['sameOnAllNodes', all.filter((one) => one.kind === 'sameOnAllNodes').map(({ expression }) => expression)];
    case 'contentJson':
      return [
        'contentJson',
        Object.fromEntries(all.filter((one) => one.kind === 'contentJson').map(({ expression, matcher }) => [expression, matcher])),
      ];
    case 'toolCall':
    case 'forbiddenToolCall':
    case 'noOtherToolCall':
    case 'noToolCall':
      return ['toolCall', writtenCalls(all)];
    case 'shippedSchema':
      return ['schema', assertion.name];
    case 'schema':
    case 'contentSchema':
      return [assertion.kind, assertion.schema];
    case 'servedBy':
    case 'answeredBy':
      return [assertion.kind, assertion.providers];
    case 'refused':
      return ['refused', true];
    case 'sameAsRows':
      throw new Error('Failed to write a spec: only a consistency item is compared with rows. Please report this bug.');
    default:
      return [assertion.kind, 'limit' in assertion ? assertion.limit : assertion.matcher];
  }
}

function writtenStep(step: Step, failed: readonly Assertion[], before: readonly Step[] = []): WrittenSpec {
  // A file's defaults can give a step two assertions for one key. The later one is written, so the failed one comes last.
  const assertions = step.expect
    .filter((one) => one.kind !== 'answerableCalls')
    .toSorted((left, right) => Number(failed.includes(left)) - Number(failed.includes(right)));
  // The loader derives the capture of a reply from the next turn, as it does `answerableCalls`.
  const captures = step.captures
    .filter((capture) => !capturesReply(capture))
    .map(({ name, from, isSecret }) => [
      name,
      omitUndefined({
        json: from.kind === 'json' ? from.expression : undefined,
        header: from.kind === 'header' ? from.name : undefined,
        matches: from.pattern,
        secret: isSecret,
      }),
    ]);
  return omitUndefined({
    as: step.as,
    on: step.on === 'same' ? undefined : step.on,
    ...writtenAction(
      step,
      before.map(({ action }) => action).findLast((action) => action.kind === 'chat'),
    ),
    expect: assertions.length === 0 ? undefined : Object.fromEntries(assertions.map((one) => writtenAssertion(one, assertions))),
    capture: captures.length === 0 ? undefined : Object.fromEntries(captures),
    within: step.withinMs === undefined ? undefined : `${step.withinMs}ms`,
    timeoutMs: step.timeoutMs,
  });
}

/** Turns the spec of a run record back into the keys of a spec file. */
export function writtenSpec(spec: Spec, failed: readonly Assertion[] = []): WrittenSpec {
  const { name, identities, on, steps, cleanup, severity, passes, mayFreezeConfig, mayForwardToken } = spec;
  const callsNodes = [...steps, ...cleanup].some(({ action }) => action.kind === 'chat' || action.kind === 'request');
  return omitUndefined({
    name,
    as: identities,
    on: on === 'all' || !callsNodes ? undefined : on,
    severity: severity === 'error' ? undefined : severity,
    passes: passes && `${passes.needed} of ${passes.attempts}`,
    mayFreezeConfig,
    mayForwardToken,
    steps: steps.map((step, index) => writtenStep(step, failed, steps.slice(0, index))),
    cleanup: cleanup.length === 0 ? undefined : cleanup.map((step) => writtenStep(step, failed)),
  });
}

/** Returns why the record does not hold enough of a spec to run it. */
export function whyNotRunnable({ at, steps, cleanup, isCommand }: Spec): string | undefined {
  if (isCommand) return 'it is a command, and the record holds no single request that made it fail';
  if (at.text === '') return 'an export holds no text of it';
  const uploadsFile = ({ action }: Step): boolean =>
    action.kind === 'request' && action.body?.kind === 'multipart' && action.body.fields.some(({ file }) => file !== undefined);
  return [...steps, ...cleanup].some(uploadsFile) ? 'it uploads a file' : undefined;
}
