import { maxBy, partition, pick } from 'es-toolkit';
import { mapByKnownKey } from '../judge/result-queries.js';
import { omitUndefined } from '../model/omit-undefined.js';
import type { ResponseOutline } from './difference.js';
import { equalityKeyOf } from './outline-request.js';
import { withoutVolatileParts } from './outline-response.js';
import type { Sample } from './samples.js';

/** Equal responses to equal requests. */
export interface Variant {
  /** Equal responses have the same signature, also if their requests differ. */
  readonly signature: string;
  readonly response: ResponseOutline;
  readonly samples: readonly Sample[];
  readonly isExpected: boolean;
}

/** Equal requests, divided by their responses. */
export interface RequestGroup {
  readonly key: string;
  readonly first: Sample;
  readonly variants: readonly Variant[];
  /** The expected variants. */
  readonly controls: readonly Variant[];
}

/** These fields differ in a healthy cluster too, for example with the member that a rotation chooses. */
const DETAILS = ['provider', 'model', 'finishReason', 'upstream'] as const;
type Detail = (typeof DETAILS)[number];

/** No built-in check intends such a response. */
function isBroken({ status, error, defect }: ResponseOutline): boolean {
  if (status === undefined || defect !== undefined) return true;
  const hidesError = status < 300 && error !== undefined;
  return status >= 500 || hidesError;
}

function isError(response: ResponseOutline): boolean {
  const { status = 0 } = response;
  return status >= 300 || isBroken(response);
}

export const hasError = ({ response }: Variant | Sample): boolean => isError(response);

export const withOnlySamples = (variants: readonly Variant[], isKept: (sample: Sample) => boolean): readonly Variant[] =>
  variants.map((variant) => ({ ...variant, samples: variant.samples.filter(isKept) }));

function outcomeOf({ request, response: { status, errorClass, error = '', defect, location = '' } }: Sample): string {
  // A redirect that keeps the path is the same redirect for every path.
  const [path = ''] = request.path.split('?', 1);
  const destination = location.endsWith(path) ? location.slice(0, -path.length) : location;
  return errorClass ?? [status, defect, withoutVolatileParts(`${error} ${destination.replace(/\/$/, '')}`)].join(' ');
}

/** Returns the values of a detail that only failed responses have. As in Diffy, a value that passing responses have too is noise. */
function tellingValues(successes: readonly Sample[], detail: Detail): ReadonlySet<unknown> {
  const valuesOf = (list: readonly Sample[]) => new Set(list.map(({ response }) => response[detail]));
  const accepted = valuesOf(successes.filter(({ isAccepted }) => isAccepted));
  const telling = [...valuesOf(successes.filter(({ isFailure }) => isFailure))].filter((value) => !accepted.has(value));
  return new Set(telling.length < valuesOf(successes).size ? telling : []);
}

function commonResponse([first, ...others]: readonly Sample[], details: readonly Detail[]): ResponseOutline {
  const response = first?.response ?? {};
  const isCommon = (field: keyof ResponseOutline): boolean => others.every((other) => other.response[field] === response[field]);
  const { error, location } = response;
  return {
    ...pick(response, ['status', 'errorClass', 'defect', ...details.filter(isCommon)]),
    ...omitUndefined({
      error: isCommon('error') ? error : withoutVolatileParts(error ?? ''),
      location: isCommon('location') ? location : withoutVolatileParts(location?.replace(/^\w+:\/\/[^/]*/, '') ?? ''),
    }),
  };
}

/** @param isIntended whether the run intended the error of a sample */
function variantsOf(samples: readonly Sample[], isIntended: (sample: Sample) => boolean): readonly Variant[] {
  const successes = samples.filter(({ response }) => !isError(response));
  const telling = DETAILS.map((detail) => ({ detail, values: tellingValues(successes, detail) })).filter(({ values }) => values.size > 0);
  const signatureOf = (sample: Sample): string => {
    const { response } = sample;
    const details = isError(response) ? [] : telling.filter(({ detail, values }) => values.has(response[detail]));
    return JSON.stringify([outcomeOf(sample), details.map(({ detail }) => [detail, response[detail]])]);
  };
  const bySignature = mapByKnownKey(samples, signatureOf);
  // If no test and no success shows the right response, the most frequent of the intended errors does.
  const hasReference = successes.length > 0 || samples.some(({ isAccepted }) => isAccepted);
  const intended = [...bySignature.values()].filter((equal) => !hasReference && equal.every(isIntended));
  const reference = maxBy(intended, (equal) => equal.length);
  const areExpected = (equal: readonly Sample[], response: ResponseOutline): boolean => {
    if (isBroken(response)) return equal.every(({ isAccepted, spec }) => isAccepted && spec !== undefined);
    if (equal === reference || equal.some(({ isAccepted }) => isAccepted)) return true;
    return !isError(response) && !equal.some(({ isFailure }) => isFailure);
  };
  return [...bySignature].map(([signature, equal]) => {
    const response = commonResponse(equal, equal.some(hasError) ? ['upstream'] : telling.map(({ detail }) => detail));
    return { signature, response, samples: equal, isExpected: areExpected(equal, response) };
  });
}

/** Returns the groups of equal requests that got an unexpected error, or a response that failed a test and differs from the others. */
export function groupsWithDifferences(samples: readonly Sample[], entryHeaders: readonly string[]): readonly RequestGroup[] {
  const refusalKeyOf = (sample: Sample): string => JSON.stringify([sample.request.bearer, outcomeOf(sample)]);
  const failures = new Set(samples.filter(({ isFailure, mayBeIntendedError }) => isFailure && !mayBeIntendedError).map(refusalKeyOf));
  const isIntended = (sample: Sample): boolean => sample.mayBeIntendedError && !failures.has(refusalKeyOf(sample));
  return [...mapByKnownKey(samples, ({ request, spec }) => equalityKeyOf(request, spec, entryHeaders))].flatMap(([key, equal]) => {
    const [first] = equal;
    const variants = variantsOf(equal, isIntended);
    const [controls, unexpected] = partition(variants, ({ isExpected }) => isExpected);
    if (first === undefined || unexpected.length === 0) return [];
    const isRemarkable = variants.length > 1 || unexpected.some(hasError);
    return isRemarkable ? { key, first, variants, controls } : [];
  });
}
