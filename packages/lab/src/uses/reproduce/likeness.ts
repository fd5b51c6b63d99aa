import type { CaseId, RunView } from 'aisbf-check/runs';
import { groupBy, intersection, sumBy } from 'es-toolkit';
import { chatsBehindCooldown } from './cooldowns.js';
import { errorKindOf, type MemberErrors, mayBeSameErrors, memberErrorsOf } from './member-errors.js';
import { readingOf } from './recorded-response.js';
import { decisiveObservation, isUnsent, type JudgedCase, specFailureOf } from './spec-failures.js';

export interface Failure {
  readonly id: CaseId;
  readonly code: string;
  readonly status?: JudgedCase['result']['status'];
  readonly httpStatus?: number | undefined;
  /** How the test case failed. Unrelated failures share a code, so it includes what was returned, and by whom. */
  readonly signature: string;
  /** The kind of error that the response quotes. */
  readonly error?: string | undefined;
  /** Set if several members of a rotation failed. The response then quotes only the error that happened to be the last. */
  readonly members?: MemberErrors | undefined;
  /** If it met a cooldown that its own run had started, these are the kinds of error that started it. */
  readonly cooldownErrors?: readonly string[] | undefined;
}

export interface RecordedFailure extends Failure {
  /** Whether chance decided that this test case failed and not its neighbour. */
  readonly varies: boolean;
  /** The spec was not sent, or met a cooldown, because its route had failed, so any failure of it in the lab counts. */
  readonly matchesAnyFailure?: boolean;
}

export interface FailureSimilarity {
  /** The number of recorded failures that the lab has too: in the same test case, or at the same rate where they vary. */
  readonly same: number;
  /** The number of such failures that the lab had, if they vary and it differs from `same`. */
  readonly seen?: number;
  /** The total number of recorded failures, as in "3 of 5". */
  readonly of: number;
  /** The number of extra failures: test cases that fail in the lab but passed in the recorded run. */
  readonly more: number;
  /** The reproduced failures divided by all recorded and extra failures. It is 0 for nothing in common, and 1 for equal failures. */
  readonly share: number;
}

export function failureOf(view: RunView, judged: JudgedCase): Failure {
  const { status, data } = judged.result;
  const specFailure = specFailureOf(view, judged);
  const decisive = decisiveObservation(view, judged);
  const reading = decisive && readingOf(decisive);
  const { code } = isUnsent(judged) && reading !== undefined ? reading.meaning : judged.result;
  const response = decisive && [reading?.status, reading?.isFromGateway, reading?.errorNumber];
  const behindCooldown = decisive === undefined ? [] : chatsBehindCooldown(view.record.observations, decisive);
  return {
    id: judged.id,
    code,
    status,
    httpStatus: reading?.status,
    signature: [status, code, specFailure?.assertion?.kind, data.status, data.refusal, response].join(' '),
    error: decisive && errorKindOf(decisive),
    members: decisive && memberErrorsOf(view, decisive),
    cooldownErrors: behindCooldown.length === 0 ? undefined : behindCooldown.flatMap((chat) => errorKindOf(chat) ?? []),
  };
}

function isSameFailure(left: Failure, right: Failure | undefined): boolean {
  if (right === undefined) return false;
  // The lab's cooldown begins at another moment, so the error that started the recorded one defines the failure.
  if (left.cooldownErrors !== undefined && left.status === right.status) {
    if (intersection(left.cooldownErrors, right.cooldownErrors ?? [right.error]).length > 0) return true;
    if (right.cooldownErrors !== undefined) return false;
  }
  if (left.signature !== right.signature) return false;
  if (left.error === right.error) return true;
  return left.members !== undefined && right.members !== undefined && mayBeSameErrors(left.members, right.members);
}

const identityOf = ({ id }: Failure): string | undefined => id.split('/')[2];
const isAtBalancer = ({ id }: Failure): boolean => id.split('/')[4] === 'balancer';

const nodeOf = ({ id }: Failure): string | undefined => id.split('/')[1];

/** Failures that vary are pooled by their node, which is `-` for the balancer. */
const poolOf = (failure: Failure): string => [nodeOf(failure), failure.signature, failure.members?.count ?? failure.error].join(' ');

/** Two counts of random events differ by about the square root of their sum. */
const isSameRate = (left: number, right: number): boolean => right > 0 && Math.abs(left - right) <= 1.5 * Math.sqrt(left + right);

export interface Comparison {
  /** The recorded failures that the lab has too. */
  readonly shown: ReadonlySet<CaseId>;
  readonly extra: readonly Failure[];
  /** For each failure that was compared by rate, the lab's count divided by the record's. */
  readonly ratios: ReadonlyMap<CaseId, number>;
}

/** @param passed the test cases that passed in the recorded run */
export function compareFailures(recorded: readonly RecordedFailure[], inLab: readonly Failure[], passed: ReadonlySet<CaseId>): Comparison {
  const byId = new Map(inLab.map((failure) => [failure.id, failure]));
  const isShown = (failure: RecordedFailure): boolean =>
    failure.matchesAnyFailure ? byId.get(failure.id)?.status === 'fail' : isSameFailure(failure, byId.get(failure.id));
  const shown = new Set(recorded.filter(isShown).map(({ id }) => id));
  const ratios = new Map<CaseId, number>();
  let extra = inLab.filter(({ id }) => passed.has(id));
  const varying = recorded.filter(({ varies }) => varies);
  // Chance does not explain a failure with a token that never failed in the record.
  const identities = new Set(varying.map(identityOf));
  for (const failures of Object.values(groupBy(varying, poolOf))) {
    const isInPool = (failure: Failure): boolean =>
      failures.some((pooled) => nodeOf(pooled) === nodeOf(failure) && isSameFailure(pooled, failure)) &&
      (isAtBalancer(failure) || identities.has(identityOf(failure)));
    const labCount = sumBy(failures, ({ id }) => Number(shown.has(id))) + extra.filter(isInPool).length;
    if (!isSameRate(failures.length, labCount)) continue;
    for (const { id } of failures) {
      shown.add(id);
      ratios.set(id, labCount / failures.length);
    }
    extra = extra.filter((failure) => !isInPool(failure));
  }
  return { shown, extra, ratios };
}

export function similarityOf(failures: readonly Failure[], { shown, extra, ratios }: Comparison): FailureSimilarity {
  const same = failures.filter(({ id }) => shown.has(id)).length;
  const seen = Math.round(sumBy(failures, ({ id }) => ratios.get(id) ?? Number(shown.has(id))));
  return {
    same,
    ...(seen !== same && { seen }),
    of: failures.length,
    more: extra.length,
    share: same / Math.max(1, failures.length + extra.length),
  };
}

export const hasMostFailures = ({ same, of }: Pick<FailureSimilarity, 'same' | 'of'>): boolean => same > 0 && same * 5 >= of * 4;

export const hasFewOthers = ({ of, more }: FailureSimilarity): boolean => more * 5 <= of;
