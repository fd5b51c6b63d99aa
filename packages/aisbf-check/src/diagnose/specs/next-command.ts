import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { specOfCase } from '../facts/spec-cases.js';
import { isOfEndedLab, repeatRequestCommand, safeRerunCommand } from '../phrases/safe-commands.js';

/** A curl command with more characters, as for a long prompt, would fill the screen. */
export const MAX_COMMAND_LENGTH = 800;

/** Returns a curl command that repeats the failed request of a test, unless that would be unsafe or would not show the failure. */
function curlCommandFor(view: RunView, judged: JudgedCase): string | undefined {
  // If several machines (`vantages`) probed the cluster, the failure may not show from the user's machine.
  if (view.vantages !== undefined) return undefined;
  if (isOfEndedLab(view)) return undefined;
  // The first evidence of a result is the request that failed.
  const [requestKey] = judged.result.evidence;
  const request = requestKey === undefined ? undefined : view.responses.get(requestKey)?.question;
  if (request?.kind !== 'http') return undefined;
  // A single curl command lacks the effects of other steps.
  const isOnlyStep = specOfCase(view, judged)?.steps.length === 1;
  return isOnlyStep ? repeatRequestCommand(view, request) : undefined;
}

/**
 * Chooses the command with which the user can see a spec fail again: curl if one short request is enough, and otherwise this tool.
 *
 * @example A spec with the single step `GET /api/typo` gets a curl command. A spec that logs in first gets `aisbf-check diagnose`.
 */
export function nextCommand(view: RunView, failures: readonly JudgedCase[]): string {
  // A request straight to a node is the better example, because the balancer may choose another node next time.
  const example = failures.find(({ test }) => test.entry === 'direct') ?? failures[0];
  const curl = example && curlCommandFor(view, example);
  if (curl !== undefined && curl.length <= MAX_COMMAND_LENGTH) return curl;
  const specName = example?.test.part ?? '';
  return safeRerunCommand(view, { spec: specName }) ?? '';
}
