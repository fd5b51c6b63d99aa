import { plural } from 'aisbf-check/commands';
import { groupBy, uniq } from 'es-toolkit';
import { readCompletion } from 'fake-aisbf/upstreams';
import type { ProviderRule } from '../../../components/replay/replay.js';
import type { AnsweredCall } from '../../../components/replay/replayer.js';
import type { RequestChanges } from '../../../components/replay/request-changes.js';
import { LAB_PROVIDER_KEY } from '../../../generated-files/build-setup.js';
import { describeResponse, rows } from '../result-text.js';

const nameOf = ({ provider, model }: Pick<ProviderRule, 'provider' | 'model'>): string => `"${provider}/${model}"`;

function describeChanges({ fields, lostMessages, lostAttachments, addedMessages }: RequestChanges): readonly string[] {
  const fieldLines = Object.entries(fields).map(([name, { from, to }]) => {
    if (to === undefined) return `dropped ${name}`;
    // The lab's key replaces every value that may be a secret.
    if (from === undefined) return to === true || to === LAB_PROVIDER_KEY ? `added ${name}` : `added ${name} = ${JSON.stringify(to)}`;
    return from === to ? `changed ${name}` : `changed ${name} from ${JSON.stringify(from)} to ${JSON.stringify(to)}`;
  });
  return [
    ...fieldLines,
    ...(lostMessages > 0 ? [`cut, changed or dropped ${plural(lostMessages, 'message')}`] : []),
    ...(addedMessages > 0 ? [`added ${plural(addedMessages, 'message')}`] : []),
    ...(lostAttachments > 0 ? [`dropped ${plural(lostAttachments, 'attachment')}, or sent the data as text`] : []),
  ];
}

function describeChat(sent: object, calls: readonly AnsweredCall[]): readonly string[] {
  return Object.entries(groupBy(calls, nameOf)).flatMap(([name, alike]) => {
    const changes = uniq(alike.flatMap((call) => describeChanges(call.changes)));
    return [
      `${name} got ${plural(alike.length, 'call')} for "${readCompletion(sent).model}"`,
      ...(changes.length === 0 ? ['changed nothing else'] : changes).map((change) => `  the node ${change}`),
    ];
  });
}

/** Says how the calls differ from the chats that they were made for. Nodes are named only where they differ. */
export function receivedLines(calls: readonly AnsweredCall[]): readonly string[] {
  if (calls.length === 0) return ['no chat reached a provider'];
  const chats = uniq(calls.map(({ sent }) => sent)).map((sent) => {
    const ofChat = calls.filter((call) => call.sent === sent);
    return { node: `"${ofChat[0]?.node}"`, lines: describeChat(sent, ofChat) };
  });
  const nodeCount = uniq(calls.map(({ node }) => node)).length;
  return Object.values(groupBy(chats, ({ lines }) => lines.join('\n'))).flatMap((alike) => {
    const nodes = uniq(alike.map(({ node }) => node));
    const lines = alike[0]?.lines ?? [];
    return nodes.length === nodeCount ? lines : [`through ${nodes.join(', ')}`, ...lines.map((line) => `  ${line}`)];
  });
}

const isQuoted = ({ isInferred, response }: ProviderRule): boolean => !isInferred && response.status !== undefined;

function describeAssumption({ rule, assumed, limit, changes }: AnsweredCall): string | undefined {
  if (rule?.isInferred) return 'fails this request, because the recorded chat went on to another member';
  if (rule !== undefined) return isQuoted(rule) ? undefined : 'drops the connection, because the recorded error quotes no response';
  const lostTools = 'tools' in changes.fields && changes.fields['tools']?.to === undefined;
  const length = assumed?.tokens === undefined ? '' : `; the whole answer takes ${assumed.tokens} tokens, twice the recorded part`;
  const texts = {
    expected: lostTools ? `answers with a text, because it got no tools${length}` : `returns what the spec expects${length}`,
    cut: `stops at its limit of ${limit} tokens${length}`,
    'incomplete-prompt': 'cannot answer without the whole prompt',
    'unknown-model': 'returns 404, because neither the record nor providers.json has it as a chat model',
  };
  return assumed && texts[assumed.kind];
}

function describeUnknownLimit({ rule, withoutLimit = [] }: AnsweredCall): string | undefined {
  if (withoutLimit.length === 0) return undefined;
  const outcome = rule === undefined ? 'accepts' : 'also rejects';
  return `${outcome} the new ${uniq(withoutLimit).join(' and ')}. The lab found no limit in the recorded error, so verify this on the cluster`;
}

const describeReplay = ({ rule }: AnsweredCall) => (rule === undefined || !isQuoted(rule) ? undefined : describeResponse(rule.response));

/** Returns the rows that say what the providers received, and where their responses came from. */
export function callRows(calls: readonly AnsweredCall[]): readonly string[] {
  const linesOf = (describe: (call: AnsweredCall) => string | undefined) =>
    uniq(calls.filter(describe).map((call) => `${nameOf(call)} ${describe(call)}`));
  const choices = uniq(calls.flatMap(({ choice }) => choice ?? [])).map(
    (rotation) => `a selection model takes "${rotation}" if it is offered, because the recorded response fits that rotation`,
  );
  return [
    ...rows('received', receivedLines(calls)),
    ...rows('replays', linesOf(describeReplay)),
    ...rows('assumes', [...choices, ...linesOf(describeUnknownLimit), ...linesOf(describeAssumption)]),
  ];
}
