import { plural } from '../../model/plural.js';
import type { InitAnswers } from './answers.js';
import { askForVariable, type DialogContext } from './dialog-context.js';
import { proposePrefixes } from './propose-prefixes.js';
import { prefixProblem } from './validators.js';

type Redis = NonNullable<InitAnswers['redis']>;
const OTHER_CHOICE = '?';

async function askForPrefix(
  { dialog }: DialogContext,
  purpose: string,
  foundPrefixes: readonly string[],
  defaultPrefix: string,
): Promise<string> {
  const askForText = (initial: string) => dialog.text({ message: `Prefix of the ${purpose}`, initial, check: prefixProblem });
  if (foundPrefixes.length < 2) return askForText(foundPrefixes[0] ?? defaultPrefix);
  const chosen = await dialog.choose({
    message: `Prefix of the ${purpose}: this environment's own`,
    options: [...foundPrefixes.map((prefix) => ({ value: prefix, label: prefix })), { value: OTHER_CHOICE, label: 'another one' }],
  });
  return chosen === OTHER_CHOICE ? askForText(defaultPrefix) : chosen;
}

/**
 * Asks for the Redis URL and two key prefixes: one for the nodes' state, one for the response cache. It scans Redis to propose them.
 * @param save is called with each answer, so that Ctrl-C loses no answer
 */
export async function askForRedis(context: DialogContext, save: (redis: Redis) => void): Promise<void> {
  const { dialog, discovery, isSet, earlierAnswers } = context;
  const urlVariable = await askForVariable(
    context,
    'Environment variable with the Redis URL',
    'AISBF_CHECK_REDIS_URL',
    earlierAnswers?.redis?.url,
    (url) => ({ redis: { url } }),
  );
  if (urlVariable === undefined) return;
  save({ url: urlVariable });
  const scan = isSet(urlVariable)
    ? await dialog.during('Looking for prefixes in Redis (SCAN of key names, bounded)', () => discovery.redisKeys(urlVariable))
    : undefined;
  if (scan?.problem !== undefined) dialog.say('bad', `$${urlVariable}: ${scan.problem}`);
  else if (scan !== undefined)
    dialog.say('info', `${plural(scan.keys.length, 'key')} of AISBF${scan.truncated ? ', and more that were not scanned' : ''}`);
  const foundPrefixes = proposePrefixes(scan?.keys ?? []);
  const cachePrefix = await askForPrefix(context, "nodes' cache keys", foundPrefixes.cache, earlierAnswers?.redis?.cachePrefix ?? 'aisbf:');
  save({ url: urlVariable, cachePrefix });
  // If environments share Redis, the response prefix of each one usually starts with its cache prefix.
  const matching = foundPrefixes.response.filter((prefix) => prefix.startsWith(cachePrefix));
  const responsePrefix = await askForPrefix(
    context,
    'response cache',
    matching.length > 0 ? matching : foundPrefixes.response,
    `${cachePrefix}response:`,
  );
  save({ url: urlVariable, cachePrefix, responsePrefix });
}
