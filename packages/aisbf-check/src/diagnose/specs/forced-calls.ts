import { intersection, uniq } from 'es-toolkit';
import { typeWithoutForcedCall } from '../../contracts/release-limits.js';
import { tokenLimitIn } from '../../contracts/token-limit.js';
import { dataString } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { FORCED_CALL_DEFECTS, type ForcedCallDefect } from '../../model/spec-result.js';
import { forcedCallDefectOf } from '../../specs/expect/forced-call.js';
import { providerTypes } from '../facts/node-listings.js';
import type { Clue, FailedChat } from './clue.js';
import { decisiveReply, repliesToEqualChats } from './replies.js';
import { hasWrongContent, possibleServingProviders } from './wrong-replies.js';

// No prompt excuses a reply without the call that its chat forces. So such a reply has a suspect even if the spec passes nowhere.

/** Returns the defect of the forced call, if the test failed on what the model wrote. */
export const forcedCallDefectIn = (view: RunView, judged: JudgedCase): ForcedCallDefect | undefined =>
  FORCED_CALL_DEFECTS.find((defect) => defect === dataString(judged, 'forcedCall') && hasWrongContent(view, judged));

/** If a route's response names no member, the direct chats with its members tell. A spare has got none. */
function writersOf(view: RunView, failure: JudgedCase): readonly string[] {
  const candidates = possibleServingProviders(view, failure);
  const reply = decisiveReply(view, failure);
  const defective = (reply === undefined ? [] : repliesToEqualChats(view, reply))
    .filter(({ chat, members }) => members.length === 1 && forcedCallDefectOf(chat.request, chat.http) !== undefined)
    .flatMap(({ members }) => members.map(({ provider }) => provider));
  const shown = intersection(candidates, defective);
  return shown.length > 0 || candidates.length > 1 ? shown : candidates;
}

function droppingTypeOf(view: RunView, failure: JudgedCase, provider: string | undefined): string | undefined {
  const defect = forcedCallDefectIn(view, failure);
  if (defect === undefined || defect === 'broken-arguments') return undefined;
  const completionId = decisiveReply(view, failure)?.chat.reading.meaning.completionId;
  const listedType = provider === undefined ? undefined : providerTypes(view).get(provider);
  return typeWithoutForcedCall(view.ctx.contract, { completionId, listedType }, defect === 'no-named-call');
}

/** Returns the providers that failed a forced call. Those that never saw its `tool_choice` are named only if there is no other. */
export function providersWithoutForcedCall(view: RunView, failure: JudgedCase): readonly string[] {
  if (forcedCallDefectIn(view, failure) === undefined) return [];
  const reply = decisiveReply(view, failure);
  if (reply?.isCutOff && tokenLimitIn(reply.chat.request.body) !== undefined) return [];
  const writers = writersOf(view, failure);
  const informed = writers.filter((provider) => droppingTypeOf(view, failure, provider) === undefined);
  return informed.length > 0 ? informed : writers;
}

/** Recognizes a forced call that is missing because the node did not pass on `tool_choice`. */
export function droppedToolChoiceClue({ view, test }: FailedChat): Clue | undefined {
  if (forcedCallDefectIn(view, test) === undefined) return undefined;
  const writers = writersOf(view, test);
  const types = uniq((writers.length > 0 ? writers : [undefined]).map((provider) => droppingTypeOf(view, test, provider)));
  if (types.includes(undefined)) return undefined;
  const facts = types.map((type) =>
    type === 'codex'
      ? 'nodes turn a named function in tool_choice into auto for the provider type codex, with a login or a reasoning model'
      : `nodes drop tool_choice for the provider type ${type}`,
  );
  return { variant: types.includes('codex') ? 'named-choice-dropped' : 'choice-dropped', clearsProviders: true, facts };
}
