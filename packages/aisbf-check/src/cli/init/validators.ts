import { parseModel } from '../../contracts/model-grammar.js';
import { parseNodeList } from './node-list.js';

/** Validates one answer of the `init` dialog. Returns an error message, or undefined if the answer is valid. */
export type Validator = (text: string) => string | undefined;

export function urlProblem(text: string): string | undefined {
  const input = text.trim();
  const scheme = /^([a-z][a-z0-9+.-]*):\/\//i.exec(input)?.[1];
  if (scheme === undefined) {
    const looksLikeHost = /^[\w.-]+(:\d+)?$/.test(input);
    return `${input} has no scheme. Write http://${looksLikeHost ? input : 'HOST:PORT'}.`;
  }
  if (!/^https?$/i.test(scheme)) return `the scheme must be http or https, not ${scheme}.`;
  const port = /^[^/]*\/\/[^/]*:(\d+)(\/|$)/.exec(input)?.[1];
  if (port !== undefined && Number(port) > 65_535) return `the port ${port} is above 65535.`;
  if (!URL.canParse(input)) return `${input} is not a valid URL. Write http://HOST:PORT.`;
  const url = new URL(input);
  // This message does not quote the input, because the input may hold a password.
  if (url.username !== '' || url.password !== '') return 'remove the login: tokens are given by the name of a variable.';
  if (url.search !== '' || url.hash !== '') return 'remove the query or fragment: only scheme, host, port and path are used.';
  return undefined;
}

export function nodesProblem(text: string): string | undefined {
  const nodes = parseNodeList(text);
  if (nodes.length === 0) return 'enter at least one address, like http://10.0.0.1:17765.';
  for (const { url } of nodes) {
    const problem = urlProblem(url);
    if (problem !== undefined) return problem;
  }
  const normalisedUrls = nodes.map(({ url }) => new URL(url).href);
  const duplicate = nodes.find(({ url }, index) => normalisedUrls.indexOf(new URL(url).href) < index);
  if (duplicate !== undefined) return `${duplicate.url} appears twice: each node needs an address of its own.`;
  return idsProblem(nodes.map(({ id }) => id).filter((id) => id !== undefined));
}

export function idsProblem(ids: readonly string[]): string | undefined {
  const invalid = ids.find((id) => !/^[\w.-]+$/.test(id));
  if (invalid !== undefined) return `${invalid} is not a node id. Use letters, digits, dots, dashes and underscores.`;
  const duplicate = ids.find((id, index) => ids.indexOf(id) < index);
  return duplicate === undefined ? undefined : `the id ${duplicate} appears twice.`;
}

const VARIABLE = /^[A-Za-z_][A-Za-z0-9_]*$/;

/** The message does not quote the input, which may be the secret itself. */
export const variableProblem: Validator = (text) =>
  text.trim() === '' || VARIABLE.test(text.trim())
    ? undefined
    : 'enter the name of an environment variable (letters, digits, underscores), not the secret.';

export const headerProblem: Validator = (text) =>
  /^[A-Za-z0-9!#$%&'*+.^_`|~-]+$/.test(text.trim()) ? undefined : 'enter the name of one response header, like x-upstream.';

export const prefixProblem: Validator = (text) => {
  if (text.trim() === '') return 'enter a prefix, like aisbf:prod:.';
  return /[\s*?[\]]/.test(text.trim()) ? 'enter the prefix itself, without spaces and wildcards.' : undefined;
};

export function modelsProblem(text: string): string | undefined {
  const invalid = text
    .split(',')
    .map((word) => word.trim())
    .find((word) => word !== '' && parseModel(word) === undefined);
  return invalid === undefined
    ? undefined
    : `${invalid} is not a model. Write autoselect/ID, rotation/ID, user-provider/ID, user-rotation/ID or PROVIDER/MODEL.`;
}
