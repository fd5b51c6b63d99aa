import { partition } from 'es-toolkit';
import type { ComparedResponse, Difference, RequestOutline, RespondingTarget } from '../../differences/difference.js';
import { failureText } from '../../model/failure-text.js';
import { memoizePerObject } from '../../model/once.js';
import { plural } from '../../model/plural.js';
import { shortenInMiddle } from '../../model/shortened.js';
import { oneLine } from '../one-line.js';

export const COMPARED_LABEL = 'compared';

const MAX_NAMES = 4;
const MAX_UNEXPECTED = 4;
const MAX_EXPECTED = 2;
const MAX_ERROR_LENGTH = 240;
const MAX_NAME_LENGTH = 120;

const DEFECT_WORDS = {
  incomplete: 'body cut off',
  undecodable: 'body cannot be decoded',
  malformed: 'malformed body',
  empty: 'empty answer',
};

/** A difference in words. Every format shows the request, and below it one row for each response. */
export interface DifferenceText {
  readonly request: string;
  readonly rows: readonly { readonly targets: string; readonly response: string; readonly isExpected: boolean }[];
}

const brief = (text: string): string => oneLine(text, MAX_NAME_LENGTH);

function listOf(names: readonly string[]): string {
  if (names.length <= MAX_NAMES) return names.join(', ');
  return `${names.slice(0, MAX_NAMES - 1).join(', ')} and ${names.length - MAX_NAMES + 1} others`;
}

function requestText({ method, path, model, caller, spec, options = [] }: RequestOutline, similarRequests: number): string {
  const words = [method, path, model, caller && `as ${caller}`].flatMap((word) => (word ? brief(word) : []));
  const sender = spec === undefined ? [] : [`spec "${brief(spec)}"`];
  const similar = similarRequests === 0 ? '' : ` (and ${plural(similarRequests, 'other request')})`;
  return `${[words.join(' '), ...options.map(brief), ...sender].join(', ')}${similar}`;
}

function targetText({ name, count, of, via }: RespondingTarget, isExpected: boolean): string {
  const upstreams = via === undefined || isExpected || via.length > 2 ? '' : ` via ${via.join(' and ')}`;
  return `${name}${upstreams}${count === of ? '' : ` (${count} of ${of})`}`;
}

/** Nodes are abridged, so that the balancer is always named. */
function targetsText({ targets, isExpected }: ComparedResponse): string {
  const [balancers, nodes] = partition(targets, ({ name }) => name === 'balancer');
  const texts = (list: readonly RespondingTarget[]) => list.map((target) => targetText(target, isExpected));
  return oneLine([listOf(texts(nodes)), ...texts(balancers)].filter((text) => text !== '').join(', '));
}

function upstreamText(upstream: ComparedResponse['upstream']): string | undefined {
  if (upstream === undefined) return undefined;
  return upstream === null ? 'no upstream named' : `upstream ${brief(upstream)} (no declared node)`;
}

const CONNECTION_ERRORS = ['refused', 'reset', 'closed'];

function noResponseText(errorClass: string, message: string | undefined): string {
  const reason = CONNECTION_ERRORS.includes(errorClass) ? `connection ${errorClass}` : failureText(errorClass);
  return `no response (${message === undefined ? reason : `${reason}: ${message}`})`;
}

function responseText(response: ComparedResponse): string {
  const { status, errorClass = '', error, location, provider, model, finishReason, defect, upstream, isExpected } = response;
  const message = error && oneLine(shortenInMiddle(error, MAX_ERROR_LENGTH));
  if (status === undefined) return noResponseText(errorClass, message);
  const author = provider === undefined || model?.startsWith(`${provider}/`) ? model : [provider, model].filter(Boolean).join('/');
  const words = [
    status,
    isExpected && status >= 400 && 'as expected',
    message && `"${message}"`,
    location && `to ${brief(location)}`,
    author && `by ${brief(author)}`,
  ];
  const details = [finishReason && `finish reason ${brief(finishReason)}`, defect && DEFECT_WORDS[defect], upstreamText(upstream)];
  return [words.filter(Boolean).join(' '), ...details].filter(Boolean).join(', ');
}

/** Allure repeats a difference at each test that it bears on. */
export const differenceText = memoizePerObject(({ request, similarRequests, responses }: Difference): DifferenceText => {
  const [expected, unexpected] = partition(responses, ({ isExpected }) => isExpected);
  const rowOf = (response: ComparedResponse) => ({
    targets: targetsText(response),
    response: responseText(response),
    isExpected: response.isExpected,
  });
  const hiddenCount = unexpected.length - MAX_UNEXPECTED;
  const rest = hiddenCount > 0 ? [{ targets: 'others', response: plural(hiddenCount, 'more response'), isExpected: false }] : [];
  return {
    request: requestText(request, similarRequests),
    rows: [...unexpected.slice(0, MAX_UNEXPECTED).map(rowOf), ...rest, ...expected.slice(0, MAX_EXPECTED).map(rowOf)],
  };
});

export function differenceLine(difference: Difference): string {
  const { request, rows } = differenceText(difference);
  return `${COMPARED_LABEL}: ${[request, ...rows.map(({ targets, response }) => `${targets}: ${response}`)].join(' | ')}`;
}
