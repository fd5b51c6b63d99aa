import { attempt, isEqual, omit, union } from 'es-toolkit';
import type { ProviderRule, ReplayedResponse } from './replay.js';
import { LIMIT_FIELDS, type RequestChanges } from './request-changes.js';
import { explainsValue, meetsOtherNumbers, statedLimit } from './stated-limit.js';

/** With other errors, such as 401 or 503, a provider fails whatever the request says. */
const STATUSES_ABOUT_REQUEST = [200, 400, 413, 422];

export const dependsOnRequest = ({ status = 0, ending }: ReplayedResponse): boolean =>
  ending === undefined && STATUSES_ABOUT_REQUEST.includes(status);

/** A field of the request that a provider received, in the record and now. */
interface Field {
  readonly name: string;
  readonly before: unknown;
  readonly after: unknown;
  /** Whether the node had added, dropped or changed the field in the record. */
  readonly isNodesWork: boolean;
}

function fieldsOf(recorded: RequestChanges, now: RequestChanges): readonly Field[] {
  return union(Object.keys(recorded.fields), Object.keys(now.fields)).map((name) => {
    const [old, current] = [recorded.fields[name], now.fields[name]];
    return { name, before: old ? old.to : current?.from, after: current ? current.to : old?.from, isNodesWork: old !== undefined };
  });
}

const hasChanged = ({ before, after }: Field): boolean => before !== after;

const isRaisedLimit = ({ name, before, after }: Field): boolean =>
  LIMIT_FIELDS.includes(name) && typeof before === 'number' && typeof after === 'number' && after > before;

interface LimitFacts extends Pick<ProviderRule, 'acceptsLimit'> {
  /** Whether a token limit is the reason why the recorded answer is wrong. */
  readonly isCut?: boolean;
}

function sentencesIn(value: unknown, key = ''): readonly string[] {
  // FastAPI echoes the request under this key.
  if (key === 'input') return [];
  if (typeof value === 'number') return /^(max|min|limit|[lg][et]$)|_(max|min)$/.test(key) ? [`limit ${value}`] : [];
  if (typeof value === 'string') return /^[\w.-]*$/.test(value) ? [] : [value];
  return typeof value === 'object' && value !== null ? Object.entries(value).flatMap(([name, item]) => sentencesIn(item, name)) : [];
}

/** The other fields of an error hold numbers that are no limits, such as its status. */
const messageOf = (error: string): string => attempt(() => sentencesIn(JSON.parse(error)).join('. '))[1] ?? error;

/** An error that names no field of the node's may still quote the value of the token limit that the node set. */
function namedIn(error: string, fields: readonly Field[]): readonly Field[] {
  const named = fields.filter(({ name }) => error.split(/\W+/).includes(name.replace('messages.', '')));
  if (named.some(({ isNodesWork }) => isNodesWork)) return named;
  const isQuotedLimit = ({ name, before, isNodesWork }: Field): boolean =>
    isNodesWork && LIMIT_FIELDS.includes(name) && typeof before === 'number' && explainsValue(messageOf(error), before);
  return [...named, ...fields.filter(isQuotedLimit)];
}

function removesError(error: string, { before, after }: Field): boolean {
  if (before === undefined || after === undefined) return true;
  if (typeof before !== 'number' || typeof after !== 'number') return error.includes(String(before));
  const { direction, limit = before } = statedLimit(messageOf(error), before);
  if (direction === 'down') return after <= limit;
  if (direction === 'up') return after >= limit;
  return direction === 'either' || meetsOtherNumbers(messageOf(error), before, after);
}

/**
 * Decides whether a recorded response also stands for a request that the node now passes on differently.
 */
export function responseHolds(
  response: ReplayedResponse,
  recorded: RequestChanges,
  now: RequestChanges,
  { isCut = false, acceptsLimit }: LimitFacts = {},
): boolean {
  if (!isEqual(omit(recorded, ['fields']), omit(now, ['fields']))) return false;
  const fields = fieldsOf(recorded, now);
  const error = response.body ?? '';
  const named = namedIn(error, fields);
  function changesResponse(field: Field): boolean {
    // A limit changes only an answer that reaches it.
    if (response.status === 200) return LIMIT_FIELDS.includes(field.name) ? isCut : field.isNodesWork;
    if (named.length === 0) return field.isNodesWork && !(acceptsLimit && isRaisedLimit(field));
    return named.includes(field) && removesError(error, field);
  }
  return !fields.filter(hasChanged).some(changesResponse);
}

/** Returns the changed numbers that a recorded error names without a limit. Whether the provider accepts them is an assumption. */
export function fieldsWithoutLimit(
  { status, body = '' }: ReplayedResponse,
  recorded: RequestChanges,
  now: RequestChanges,
): readonly string[] {
  if (status === 200) return [];
  const lacksLimit = ({ before, after }: Field): boolean =>
    typeof before === 'number' && typeof after === 'number' && statedLimit(messageOf(body), before).limit === undefined;
  return namedIn(body, fieldsOf(recorded, now))
    .filter(hasChanged)
    .filter(lacksLimit)
    .map(({ name }) => name);
}

/** Whether a recorded error names none of the fields that the node changed. {@link responseHolds} then takes a change of any of them for a repair. */
export const namesNoChangedField = (response: ReplayedResponse, recorded: RequestChanges): boolean =>
  response.status !== 200 && dependsOnRequest(response) && namedIn(response.body ?? '', fieldsOf(recorded, recorded)).length === 0;
