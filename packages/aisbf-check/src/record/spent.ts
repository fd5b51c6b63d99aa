import type { Observation } from '../model/observation.js';
import { omitUndefined } from '../model/omit-undefined.js';
import type { HttpRequest } from '../model/probe-request.js';
import type { RunRecord, Spent } from './events.js';
import { sumOf } from './merged-end.js';
import { costOf, tokensOf } from './tokens-of.js';

interface CountedProbe {
  readonly request: HttpRequest;
  readonly outcome: Observation['outcome'];
}

/** Requests that were sent, without statements on the stores, which cost nothing. */
const sentIn = ({ observations }: Pick<RunRecord, 'observations'>): readonly CountedProbe[] =>
  observations.flatMap(({ question, outcome }) =>
    question.kind === 'http' && outcome.kind !== 'withheld' ? [{ request: question, outcome }] : [],
  );

/** Of a shard's requests: what they have in common with those of others. Each shard marks what it sends by digests of its own seed. */
const unmarked = ({ to, bearer, method, path, body, form, chat }: HttpRequest, seed: string): string =>
  JSON.stringify([to, bearer, method, path, body, form, chat?.variant])
    .replaceAll(seed, '')
    .replaceAll(/[0-9a-f]{10,}/g, '');

/** What several shards sent although one of them would have been enough: some need the same listings and control chats. */
function sentAgain(shards: readonly RunRecord[]): readonly CountedProbe[] {
  const most = new Map<string, number>();
  return shards.flatMap((shard) => {
    const own = new Map<string, number>();
    return sentIn(shard).filter(({ request }) => {
      const name = unmarked(request, shard.started.seed);
      const times = (own.get(name) ?? 0) + 1;
      own.set(name, times);
      if (times <= (most.get(name) ?? 0)) return true;
      most.set(name, times);
      return false;
    });
  });
}

const count = (sent: readonly CountedProbe[]): Spent => ({
  requests: sent.length,
  completions: sent.filter(({ request }) => request.chat !== undefined).length,
});

/** What a run sent. One that was killed left no sum, so its record is counted. */
export const spentBy = (record: RunRecord): Spent => record.ended?.spent ?? count(sentIn(record));

/** What the results of a run needed: what it sent, but what several shards sent counts once, so that it is the same in however many shards it ran. */
export function neededBy(record: RunRecord): Spent {
  const { merged, started } = record;
  const spent = spentBy(record);
  if (merged === undefined) return spent;
  if (merged.by === 'vantage') return sumOf(merged.parts.map(neededBy));
  const again = sentAgain(merged.parts);
  const { requests, completions } = count(again);
  const once = { requests: spent.requests - requests, completions: spent.completions - completions };
  if (spent.tokens === undefined) return once;
  const tokens = again.reduce((left, { request, outcome }) => left - tokensOf(request, outcome), spent.tokens);
  const cost = costOf(tokens, started.cluster.budget ?? {});
  return { ...once, tokens, ...omitUndefined({ cost }) };
}
