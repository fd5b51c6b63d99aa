import { difference, partition, uniq } from 'es-toolkit';
import type { RunView } from '../../judge/run-view.js';
import { wasCompressed } from '../../model/compression.js';
import type { Finding } from '../../model/finding.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { countedFailuresOf, isSafeToSendByHand } from '../facts/cooldown-risk.js';
import { commentOnFirstFailure } from '../facts/expected-status.js';
import { ownCooldownsOf } from '../facts/own-cooldowns.js';
import { strayErrorsOf } from '../facts/stray-errors.js';
import { type CurlOptions, curlCommandFor } from './curl.js';
import { EXPLAIN_ENABLING, rerunDiagnoseCommand, type Selection } from './follow-up.js';
import { joinAllNames } from './suspect-names.js';

// Each command that repeats a recorded request or a failed test comes from here, so that following a report starts no cooldown.

/** A longer command would fill the screen, and a short report would cut it off. */
const MAX_NEXT_LENGTH = 1_500;

type Suspecting = readonly Pick<Finding, 'culprits'>[];

/** Divides the nodes that still count a failed chat by whether a finding suspects them. Only a suspect has something to repair. */
export function nodesWithCountedFailures(view: RunView, findings: Suspecting, failures = countedFailuresOf(view)) {
  const suspects = findings.flatMap(({ culprits }) => culprits).filter(({ factor }) => factor === 'node');
  const nodes = uniq(failures.map(({ node }) => node)).toSorted();
  const [suspected, others] = partition(nodes, (node) => suspects.some(({ level }) => level === node));
  return { suspected, others };
}

const providersInOwnCooldown = (view: RunView): readonly string[] => ownCooldownsOf(view).map(({ provider }) => provider);

/** A cooldown that this run has started is a fact, and no risk of another run. */
const failuresAtRisk = (view: RunView) =>
  countedFailuresOf(view).filter(({ provider = '' }) => !providersInOwnCooldown(view).includes(provider));

const providersAtRisk = (view: RunView): readonly string[] =>
  uniq(failuresAtRisk(view).flatMap(({ provider }) => provider ?? [])).toSorted();

const riskText = (view: RunView): string =>
  `Another failing run can put ${joinAllNames(providersAtRisk(view)) || 'a provider'} into cooldown on all nodes`;

const startedText = (view: RunView): string => `This run has put ${joinAllNames(providersInOwnCooldown(view))} into cooldown on all nodes`;

function startedSentences(view: RunView, findings: Suspecting): readonly string[] {
  const providers = providersInOwnCooldown(view);
  if (providers.length === 0) return [];
  const { suspected } = nodesWithCountedFailures(view, findings, difference(countedFailuresOf(view), failuresAtRisk(view)));
  const provider = providers.length > 1 ? 'each provider' : 'the provider';
  const repair = `Repair ${joinAllNames(suspected) || 'the cause'} first`;
  return [`${startedText(view)}.`, `${repair}, and then enable ${provider} on every node (${EXPLAIN_ENABLING}).`];
}

function riskSentences(view: RunView, findings: Suspecting): readonly string[] {
  const { suspected, others } = nodesWithCountedFailures(view, findings, failuresAtRisk(view));
  if (suspected.length + others.length === 0) return [];
  const risk = suspected.length === 0 ? `${riskText(view)}.` : `${riskText(view)}, so repair ${joinAllNames(suspected)} first.`;
  const provider = providersAtRisk(view).length > 1 ? 'each provider' : 'the provider';
  const lasts = suspected.length === 0 ? 'lasts' : 'also lasts';
  const duration = others.length === 0 ? [] : [`That risk ${lasts} until ${provider} has completed a chat on ${joinAllNames(others)}.`];
  const nodes = suspected.length + others.length > 1 ? 'those nodes' : 'that node';
  const areAllStray = failuresAtRisk(view).every(({ chat }) => strayErrorsOf(view).some((error) => error.chat === chat));
  const orRestart = areAllStray ? '' : `, or restart ${nodes}`;
  return [risk, ...duration, `To end the risk at once, enable ${provider} on ${nodes} (${EXPLAIN_ENABLING})${orRestart}.`];
}

/** Says which cooldowns this run has started, and which another run can start. It is undefined if there are none. */
export const cooldownNoteOf = (view: RunView, findings: Suspecting): string | undefined =>
  [...startedSentences(view, findings), ...riskSentences(view, findings)].join(' ') || undefined;

/** Returns what must happen before another run, or undefined if that run is safe. */
export const cooldownWarningOf = (view: RunView, findings: Suspecting): string | undefined =>
  countedFailuresOf(view).length === 0 ? undefined : cooldownNoteOf(view, findings);

/** The note on cooldowns stands at the end of a first check. */
export const withoutCooldownWarning = (view: RunView, firstCheck: string): string =>
  firstCheck
    .split(ownCooldownsOf(view).length > 0 ? startedText(view) : riskText(view), 1)
    .join()
    .trim();

/** Such a lab's ports are closed when its report is read, and the lab that a command starts in its place has no failures yet. */
export const isOfEndedLab = (view: RunView): boolean => view.ctx.cluster.lab?.endsWithCommand === true;

/** Even a run of one spec sends further chats to explain a failure, so no selection is safe while a warning applies. */
export const safeRerunCommand = (view: RunView, selection: Selection): string | undefined =>
  isOfEndedLab(view) || countedFailuresOf(view).length === 0 ? rerunDiagnoseCommand(view, selection) : undefined;

interface RepeatOptions extends CurlOptions {
  readonly maxLength?: number;
  /** The machine whose addresses the command uses, if the run was merged from several. */
  readonly vantage?: string | undefined;
}

/** Returns undefined if the request is unsafe now, or cannot be printed as it was sent. */
export function safeCurlCommand(view: RunView, request: HttpRequest, options: RepeatOptions = {}): string | undefined {
  if (!isSafeToSendByHand(view, request)) return undefined;
  const { ctx } = view.vantages?.find(({ vantage }) => vantage === options.vantage) ?? view;
  const command = curlCommandFor(request, ctx.cluster, options);
  return command !== undefined && command.length <= (options.maxLength ?? MAX_NEXT_LENGTH) ? command : undefined;
}

export const isRepeatableByHand = ({ effect, bearer, jar, fromAddress }: HttpRequest): boolean =>
  effect !== 'mutates' && bearer.kind !== 'ephemeral' && jar === undefined && fromAddress === undefined;

/** Like {@link safeCurlCommand}, for a request that changes nothing and needs no earlier step. */
export function repeatRequestCommand(view: RunView, request: HttpRequest, options: RepeatOptions = {}): string | undefined {
  if (!isRepeatableByHand(request)) return undefined;
  return safeCurlCommand(view, request, { compressed: wasCompressed(view.responses.get(request.key)), ...options });
}

/** Repeats a chat, and says in a comment what it got. It keeps the body, because the size or a field may be why it failed. */
export function uncachedChatCommand(view: RunView, request: HttpRequest): string | undefined {
  const command = repeatRequestCommand(view, request, { timed: true });
  return command && `${command}${commentOnFirstFailure(view, ({ key }) => key === request.key)}`;
}
