/** Tests of redaction plant random secrets in texts. Every such secret contains this marker, so that one search finds any leak. */
export const PLANTED = 'Zq7x';

type Random = () => number;

export function pick<T>(random: Random, choices: readonly T[]): T {
  const choice = choices[Math.floor(random() * choices.length)];
  if (choice === undefined) throw new Error('Failed to pick: the list is empty. Please give it at least one item.');
  return choice;
}

/** The marker is at both ends, so that a search also finds a secret of which only a part was redacted. */
export const newSecret = (random: Random): string =>
  `${PLANTED}${pick(random, ['-', '_', '.', ''])}${random().toString(36).slice(2)}${PLANTED}`;

export const SECRET_NAMES = [
  ...['api_key', 'apiKey', 'X-Api-Key', 'refresh_token', 'registration_token', 'accessToken', 'token', 'client_secret', 'password'],
  ...['AWS_SECRET_ACCESS_KEY', 'private_key', 'credentials', 'authorization', 'key', 'api_key_backup'],
];

const URLS: readonly ((secret: string) => string)[] = [
  (secret) => `http://svc:${secret}@alpha.internal:11434/v1`,
  (secret) => `https://${secret}@alpha.internal`,
  (secret) => `https://${secret}:x-oauth-basic@alpha.internal/v1`,
  (secret) => `redis://:${secret}@cache.internal:6379/0`,
  (secret) => `http://svc:${secret}@${secret}@alpha.internal`,
  (secret) => `http://svc:${secret}/#?${secret}@alpha.internal/v1`,
  (secret) => `https://alpha.internal/v1?key=${secret}`,
  (secret) => `https://alpha.internal/v1?api-version=2024-02-01&api-key=${secret}&debug=1`,
  (secret) => `https://alpha.internal/v1?sv=1&sig=${secret}%2B${secret}`,
  (secret) => `https://alpha.internal/callback#access_token=${secret}`,
  (secret) => `/login?next=${encodeURIComponent(`http://svc:${secret}@alpha.internal/v1?token=${secret}`)}`,
];

export const urlWithSecret = (random: Random): string => pick(random, URLS)(newSecret(random));

const FIELDS: readonly ((name: string, secret: string) => string)[] = [
  (name, secret) => JSON.stringify({ config: { [name]: secret, enabled: true } }),
  (name, secret) => JSON.stringify([{ [name]: secret }], null, 2),
  (name, secret) => JSON.stringify({ name, value: secret }),
  (name, secret) => `{'config': {'${name}': '${secret}', 'enabled': True}}`,
  (name, secret) => `ProviderConfig(id='alpha', ${name}='${secret}', rate_limit=0)`,
  (name, secret) => `${name}=${secret}`,
  (name, secret) => `${name}: ${secret}`,
  (name, secret) => `<input name="${name}" value="${secret}">`,
  (name, secret) => `{&quot;${name}&quot;: &quot;${secret}&quot;}`,
  (_, secret) => JSON.stringify({ password: `${secret} "\\ ${secret}\\` }),
  (_, secret) => JSON.stringify({ api_keys: [secret, { ops: secret }] }),
  (_, secret) => `Authorization: Basic ${secret}`,
  (_, secret) => `Illegal header value b'Bearer ${secret}'`,
  (_, secret) => `Incorrect API key provided: ${secret}.`,
  (_, secret) => `rejected sk-proj-${secret.replace(/\W|_/g, '')}0123456789`,
];

/** The forms in which nodes and providers wrap each other's errors. */
const WRAPPERS: readonly ((text: string) => string)[] = [
  (text) => `Error code: 401 - ${text} (after 2 retries)`,
  (text) => `Traceback:\n${text}\n`,
  (text) => JSON.stringify({ error: { message: text } }),
  (text) => JSON.stringify({ detail: text }).replaceAll('/', '\\/'),
];

/** Returns a URL or a key-like field with a secret, wrapped in up to 2 error messages. */
export function textWithSecret(random: Random): string {
  let text = random() < 0.4 ? urlWithSecret(random) : pick(random, FIELDS)(pick(random, SECRET_NAMES), newSecret(random));
  for (let depth = pick(random, [0, 1, 2]); depth > 0; depth--) text = pick(random, WRAPPERS)(text);
  return text;
}
