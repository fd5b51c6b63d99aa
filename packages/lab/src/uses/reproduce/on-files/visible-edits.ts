import { omit, uniq } from 'es-toolkit';
import type { Assumptions } from '../../../components/replay/replay.js';
import type { AnsweredCall } from '../../../components/replay/replayer.js';
import { dependsOnRequest, responseHolds } from '../../../components/replay/response-holds.js';

/** Returns what must change in the request for the lab to drop a recorded response. */
function requestEdits({ rule, changes }: AnsweredCall): readonly string[] {
  if (rule === undefined || !dependsOnRequest(rule.response)) return [];
  const { response } = rule;
  const { fields, lostMessages, lostAttachments, addedMessages } = changes;
  const endsResponse = (name: string): boolean => !responseHolds(response, changes, { ...changes, fields: omit(fields, [name]) });
  return [
    ...Object.keys(fields).filter(endsResponse),
    ...(lostMessages + lostAttachments + addedMessages > 0 ? ['the messages'] : []),
    ...(response.status !== 200 && response.body !== undefined ? ['a field that the error names'] : []),
  ];
}

function editsOfCall(call: AnsweredCall): readonly string[] {
  const member = `"${call.provider}/${call.model}"`;
  const parts = requestEdits(call);
  return [
    ...(call.rule === undefined ? [] : [`a route that calls another provider, model or endpoint in place of ${member}`]),
    ...(parts.length === 0 ? [] : [`a setting that changes ${parts.join(' or ')} in the request to ${member}`]),
    ...(call.choice === undefined ? [] : [`a repair of the rotation "${call.choice}", or an autoselect without it`]),
  ];
}

/** Lists the edits to which a test reacts where a recorded response or an assumption stands in for the cause. */
export const visibleEdits = (calls: readonly AnsweredCall[], cutAnswers: Assumptions['cutAnswers']): readonly string[] =>
  uniq([...cutAnswers.map(({ tokens }) => `a token limit of at least ${tokens}`), ...calls.flatMap(editsOfCall)]);

/** `reproduce` prints these lines, and the test begins with them. */
export function visibleEditLines(edits: readonly string[]): readonly string[] {
  if (edits.length === 0) return [];
  return [
    'The test does not know the real cause. These edits can turn it green:',
    ...edits.map((edit) => `- ${edit}`),
    'It sees no other repair of that cause, such as one at the provider, and a pass proves none. Verify the repair on the cluster.',
  ];
}
