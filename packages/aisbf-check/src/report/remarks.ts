import { uniq } from 'es-toolkit';
import { errorTextIn } from '../contracts/error-message.js';
import { routedPath } from '../contracts/inference-paths.js';
import { inferenceKindAt } from '../contracts/provider-endpoints.js';
import { quotedStatusIn } from '../contracts/quoted-status.js';
import { interpretResponse } from '../contracts/reading.js';
import type { Diagnosis } from '../diagnose/diagnosis.js';
import { blockingProviders } from '../diagnose/facts/blocking-providers.js';
import { unreportedFailures } from '../diagnose/facts/failed-probes.js';
import { ownLocksOf } from '../diagnose/facts/own-locks.js';
import { undeclaredUserLocksOf } from '../diagnose/facts/provider-locks.js';
import { joinAllNames, joinNamesShort } from '../diagnose/phrases/suspect-names.js';
import { isPassedCase, mapByKnownKey } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';
import { failureText } from '../model/failure-text.js';
import type { Finding } from '../model/finding.js';
import { destinationName } from '../model/key.js';
import type { Observation } from '../model/observation.js';
import { plural } from '../model/plural.js';
import { remarksOnCooldowns } from './cooldown-remarks.js';
import { remarkOnSpelling } from './respelt-models.js';
import { remarkOnUnknownRelease } from './unknown-release.js';
import { remarkOnUntestedMembers } from './untested-members.js';

const MAX_KINDS = 2;

function describeFailure({ question, outcome }: Observation): string {
  const reading = interpretResponse(question, outcome);
  const { author, status, words } = reading;
  // A node wraps the status of a provider in one of its own.
  const providerStatus = author === 'provider' ? quotedStatusIn(errorTextIn(reading)) : 0;
  const response = providerStatus > 0 ? `the provider's HTTP ${providerStatus}` : `HTTP ${status}`;
  const result = outcome.kind === 'unanswered' ? failureText(outcome.class) : response;
  // Only requests to the stores have no destination.
  if (!('to' in question)) return `${author === 'store' ? `"${words}"` : result} from ${question.kind === 'redis' ? 'Redis' : 'MySQL'}`;
  const target = destinationName(question.to);
  if (question.kind === 'tls') return `${result} (TLS handshake with ${target})`;
  const { provider } = question.factors;
  if (question.chat === undefined) return `${result} (${question.method} ${question.path.split('?')[0]} on ${target})`;
  return `${result} (chat${provider === undefined ? '' : ` with ${provider}`} on ${target})`;
}

function remarkOnFailures(failures: readonly Observation[]): readonly string[] {
  if (failures.length === 0) return [];
  const kinds = [...mapByKnownKey(failures, describeFailure)].map(([description, probes]) => ({ description, count: probes.length }));
  const commonestFirst = kinds.toSorted((a, b) => b.count - a.count || a.description.localeCompare(b.description, 'en'));
  const listed = commonestFirst.slice(0, MAX_KINDS).map(({ description, count }) => `${count} x ${description}`);
  if (kinds.length > MAX_KINDS) listed.push('and others');
  return [`${plural(failures.length, 'probe')} failed for reasons that no finding explains: ${listed.join(', ')}`];
}

/** Healthy providers take seconds too. A node that stands still for this long misses the usual health checks of a balancer. */
const LONG_BLOCK_SECONDS = 10;

/** A short block is mentioned only where it may explain a finding or a missing result. */
function remarksOnSlowProviders(view: RunView, findings: readonly Finding[]): readonly string[] {
  const suspects = findings.flatMap(({ culprits }) => culprits);
  const suspectedProviders = suspects.filter(({ factor }) => factor === 'provider').map(({ level }) => level);
  const hasTrouble = findings.some(({ waived }) => waived === null) || view.cases.some(({ result }) => result.status === 'unknown');
  return blockingProviders(view)
    .filter(({ provider }) => !suspectedProviders.includes(provider))
    .map(({ provider, calls }) => ({ provider, seconds: Math.round(Math.min(...calls.map(({ durationMs }) => durationMs)) / 1000) }))
    .filter(({ seconds }) => hasTrouble || seconds >= LONG_BLOCK_SECONDS)
    .map(({ provider, seconds }) => `chats with ${provider} take at least ${seconds} s, and block all other requests to the node`);
}

/** A real provider that has served the path shows that its endpoint is right. A lab's providers serve the doubled path too. */
function remarkOnDoubledPath({ ctx, record, cases }: RunView): readonly string[] {
  if (!ctx.contract.quirks.has('proxy-sends-token')) return [];
  const isLab = ctx.cluster.isLab === true || ctx.cluster.lab !== undefined;
  const passedKeys = new Set(cases.filter(isPassedCase).flatMap(({ result }) => result.evidence));
  const paths = record.observations.flatMap(({ question, outcome }) => {
    const isInference = question.kind === 'http' && question.chat !== undefined && question.bearer.kind === 'identity';
    if (!isInference || inferenceKindAt(question.path) !== 'proxied') return [];
    const hasWorked = passedKeys.has(question.key) || interpretResponse(question, outcome).meaning.code === 'completed';
    return hasWorked && !isLab ? [] : [routedPath(question.path)];
  });
  const [path, ...others] = uniq(paths).toSorted();
  if (path === undefined) return [];
  const where = others.length === 0 ? path : `${path} and ${plural(others.length, 'other path')}`;
  const advice = isLab ? ". A lab's providers accept that path, so test it on your real cluster too" : '';
  return [
    `on ${where}, AISBF ${ctx.contract.release} appends /v1 to the provider's endpoint, so an endpoint that ends in /v1 is called at /v1/v1${advice}`,
  ];
}

function remarkOnOwnLocks(view: RunView): readonly string[] {
  return [...Map.groupBy(ownLocksOf(view), ({ provider }) => provider)].map(([provider, locks]) => {
    const nodes = joinAllNames(uniq(locks.map(({ node }) => node)).toSorted());
    return `this run may have locked ${provider} on ${nodes}: a release with locks stops calling a provider after a 401 or 403 (aisbf-check explain provider-locked)`;
  });
}

function remarkOnUserLocks(view: RunView): readonly string[] {
  const providers = uniq(undeclaredUserLocksOf(view).map(({ provider }) => provider));
  if (providers.length === 0) return [];
  return [
    `/health says "degraded" for own providers of users, which no route or spec calls: ${joinNamesShort(providers)}. Such a lock ends when its user changes the key`,
  ];
}

/** A remark changes no result. It is made only if the reader may have to act, and no other part of the report says so. */
export const remarksOf = (view: RunView, diagnosis: Diagnosis): readonly string[] => [
  ...remarkOnOwnLocks(view),
  ...remarkOnUserLocks(view),
  ...remarksOnCooldowns(view, diagnosis.findings),
  ...remarkOnFailures(unreportedFailures(view, diagnosis)),
  ...remarksOnSlowProviders(view, diagnosis.findings),
  ...remarkOnUnknownRelease(view),
  ...remarkOnDoubledPath(view),
  ...remarkOnSpelling(view),
  ...remarkOnUntestedMembers(view),
];
