import { uniq } from 'es-toolkit';
import type { RunView } from '../../judge/run-view.js';
import { wasCompressed } from '../../model/compression.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { countedFailuresOf, isSafeToSendByHand } from '../facts/cooldown-risk.js';
import { commentOnFirstFailure } from '../facts/expected-status.js';
import { type CurlOptions, curlCommandFor } from './curl.js';
import { rerunDiagnoseCommand, type Selection } from './follow-up.js';
import { joinAllNames } from './suspect-names.js';

// Each command that repeats a recorded request or a failed test comes from here, so that following a report starts no cooldown.

/** A longer command would fill the screen, and a short report would cut it off. */
const MAX_NEXT_LENGTH = 1_500;

/** Returns what to do before another run, or undefined if that run is safe. */
export function cooldownWarningOf(view: RunView): string | undefined {
  const failures = countedFailuresOf(view);
  if (failures.length === 0) return undefined;
  const nodes = joinAllNames(uniq(failures.map(({ node }) => node)).toSorted());
  const providers = joinAllNames(uniq(failures.flatMap(({ provider }) => provider ?? [])).toSorted()) || 'a provider';
  return `Another failing run can put ${providers} into cooldown on all nodes, so repair or restart ${nodes} first.`;
}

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
  return safeCurlCommand(view, request, { compressed: wasCompressed(view.seen.get(request.key)), ...options });
}

/** Repeats a chat, and says in a comment what it got. It keeps the body, because the size or a field may be why it failed. */
export function uncachedChatCommand(view: RunView, request: HttpRequest): string | undefined {
  const command = repeatRequestCommand(view, request, { timed: true });
  return command && `${command}${commentOnFirstFailure(view, ({ key }) => key === request.key)}`;
}
