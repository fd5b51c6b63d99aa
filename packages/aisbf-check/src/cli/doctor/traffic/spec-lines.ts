import type { Cluster, Identity } from '../../../cluster-file/cluster.js';
import { parseModel } from '../../../contracts/model-grammar.js';
import { plural } from '../../../report/words.js';
import type { CalledRoute } from './called-routes.js';

/** Quotes text for YAML. Characters that a terminal would hide or act on are escaped too, so that a copy has the same value. */
const quoted = (text: string): string =>
  JSON.stringify(text).replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]|(?<=##)\[/gu, (character) =>
    character
      .split('')
      .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
      .join(''),
  );

const modelText = ({ model }: CalledRoute): string =>
  model.kind === 'provider' ? `${model.id}/${model.model}` : `${model.kind}:${model.id}`;

/** A user who really calls the route is the best identity for its spec. Only global tokens and administrators reach a global route. */
function identityFor({ owner, usernames }: CalledRoute, cluster: Cluster): Identity | undefined {
  const identities = cluster.identities.filter(({ scope }) => scope !== 'mcp');
  const caller = identities.find(({ username }) => username !== undefined && usernames.includes(username));
  if (caller !== undefined || owner !== undefined) return caller;
  return identities.find(({ kind }) => kind === 'global') ?? identities.find(({ role }) => role === 'admin');
}

/** A spec cannot name a model with white space, and it would read `{{` as the start of a variable. */
const canBeNamed = (model: string): boolean => parseModel(model) !== undefined && !/\{\{|[\p{Cc}\p{Cf}]/u.test(model);

/** Spec names are limited in length, and a model name may have 510 characters. */
const MAX_MODEL_IN_NAME = 120;

function unusedName(wanted: string, taken: Set<string>): string {
  let name = wanted;
  for (let number = 2; taken.has(name); number += 1) name = `${wanted} (${number})`;
  taken.add(name);
  return name;
}

/**
 * Suggests a one-line YAML spec (a user-written test) for each route.
 * A route that no declared identity can call becomes a comment, so that the lines always load.
 */
export function specLines(routes: readonly CalledRoute[], cluster: Cluster): readonly string[] {
  const takenNames = new Set(cluster.specs?.map(({ name }) => name));
  return routes.map((route) => {
    const model = modelText(route);
    const calls = plural(route.calls, 'call');
    if (!canBeNamed(model)) return `# ${quoted(model)}, ${calls}: a spec cannot name this model`;
    const identity = identityFor(route, cluster);
    if (identity === undefined) {
      const needed = route.owner === undefined ? 'a global token' : `the user ${quoted(route.owner)}`;
      return `# ${quoted(model)}, ${calls}: declare an identity for ${needed} first`;
    }
    const subject = [...model].slice(0, MAX_MODEL_IN_NAME).join('');
    const name = unusedName(route.owner === undefined ? `${subject} answers` : `${subject} answers ${identity.id}`, takenNames);
    return `- { name: ${quoted(name)}, as: ${quoted(identity.id)}, chat: { model: ${quoted(model)}, prompt: smoke } } # ${calls}`;
  });
}
