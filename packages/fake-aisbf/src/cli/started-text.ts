import type { FakeAisbf } from '../standalone/fake-aisbf.js';

interface Started extends Pick<FakeAisbf, 'url' | 'globalToken' | 'models' | 'user'> {
  /** The administrator that `--user` adds. */
  readonly admin?: { readonly name: string; readonly token: string } | undefined;
}

const shellQuote = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** Prefers a rotation, which works as long as one of its providers does. */
function curlExample({ url, globalToken, models }: Started): string {
  const model = models.find((id) => id.startsWith('rotation/')) ?? models[0];
  const body = JSON.stringify({ model, messages: [{ role: 'user', content: 'Hello' }] });
  return [
    `curl -s ${url}/api/v1/chat/completions`,
    `-H ${shellQuote(`Authorization: Bearer ${globalToken}`)}`,
    `-H 'Content-Type: application/json'`,
    `-d ${shellQuote(body)}`,
  ].join(' \\\n    ');
}

const adminText = ({ admin }: Started): string =>
  admin === undefined ? '' : `\n  administrator  ${admin.name}, below /api/u/${admin.name}/\n  admin token    ${admin.token}\n`;

export function startedText(node: Started): string {
  const { url, globalToken, models, user } = node;
  return `Fake AISBF node: ${url}

  global token   ${globalToken}
  models         ${models.join('\n                 ')}
${adminText(node)}
  user           ${user.name}, below /api/u/${user.name}/
  user token     ${user.token}
  models         ${user.models.join('\n                 ')}

  ${curlExample(node)}

Ctrl-C stops it.
`;
}

export const startedJson = ({ url, globalToken, models, user, admin }: Started): string =>
  `${JSON.stringify({ url, globalToken, models, user, admin })}\n`;
