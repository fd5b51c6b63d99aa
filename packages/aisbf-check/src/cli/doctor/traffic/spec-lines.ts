import type { Cluster, Identity } from '../../../cluster-file/cluster.js';
import { modelName, parseModel } from '../../../contracts/model-grammar.js';
import { plural } from '../../../model/plural.js';
import type { CalledRoute } from './called-routes.js';

/** Matches control and invisible characters, and the `[` of `##[`, which would start a command in a CI log. */
const UNSAFE_CHARACTER = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]|(?<=##)\[/gu;

const unicodeEscape = (character: string): string =>
  character
    .split('')
    .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .join('');

/** Unsafe characters are escaped, so that the text keeps its value when it is copied from a terminal. */
const quoted = (text: string): string => JSON.stringify(text).replace(UNSAFE_CHARACTER, unicodeEscape);

const modelText = ({ model }: CalledRoute): string => modelName(model);

/** A user who really calls the route is preferred. */
function identityFor({ owner, usernames }: CalledRoute, cluster: Cluster): Identity | undefined {
  // Tokens with the scope `mcp` may not send chats.
  const identities = cluster.identities.filter(({ scope }) => scope !== 'mcp');
  const caller = identities.find(({ username }) => username !== undefined && usernames.includes(username));
  if (caller !== undefined) return caller;
  // Only its owner reaches a user's route. Only global tokens and administrators reach a global route.
  if (owner !== undefined) return undefined;
  return identities.find(({ kind }) => kind === 'global') ?? identities.find(({ role }) => role === 'admin');
}

/** Returns true if a spec can name the model: the name must parse, and contain neither invisible characters nor `{{` (a variable). */
const canBeNamed = (model: string): boolean => parseModel(model) !== undefined && !/\{\{|[\p{Cc}\p{Cf}]/u.test(model);

/** The model is cut to this many characters in a spec's name, because spec names are limited in length. */
const MAX_MODEL_IN_NAME = 120;

/** Appends ` (2)`, ` (3)`, ... until the name is unique, and adds the result to `taken`. */
function unusedName(wanted: string, taken: Set<string>): string {
  let name = wanted;
  for (let number = 2; taken.has(name); number += 1) name = `${wanted} (${number})`;
  taken.add(name);
  return name;
}

/** A route that no declared identity can call becomes a comment, so that the lines always load. */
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
    const shortModel = [...model].slice(0, MAX_MODEL_IN_NAME).join('');
    const name = unusedName(route.owner === undefined ? `${shortModel} answers` : `${shortModel} answers ${identity.id}`, takenNames);
    return `- { name: ${quoted(name)}, as: ${quoted(identity.id)}, chat: { model: ${quoted(model)}, prompt: smoke } } # ${calls}`;
  });
}
