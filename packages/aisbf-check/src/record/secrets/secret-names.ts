import { PLACEHOLDER } from './span.js';

/** Whether a field's name suggests a secret: `api_key` holds one, `key` and `token_backup` may hold one, and `max_tokens` holds none. */
export type Secrecy = 'secret' | 'possible' | 'none';

/** Matches `token`, except in counts such as `max_tokens`. Every chat completion has these counts, and examining them would be slow. */
const TOKEN_EXCEPT_COUNTS = 'token(?<!(?:max|total|prompt|completion)_token(?=s))';

export const SECRET_WORDS = `key|${TOKEN_EXCEPT_COUNTS}|secret|pass|pwd|auth|credential|cookie|signature|bearer|jwt`;

const HAS_SECRET_WORD = new RegExp(SECRET_WORDS, 'i');

const KINDS_OF_KEY = 'api|access|secret|private|auth|encryption|signing|subscription|license|master|session|client|account|app';
const PASSWORD_WORDS = 'password|passwd|passphrase|(?:^|_)pass|pwd';
const CREDENTIAL_WORDS = 'secret|token|credential|authorization|cookie|bearer|jwt';
/** Matches a name that ends with a word for a secret, optionally plural or numbered: `password`, `api_keys`, `token_2`. */
const SECRET_NAME = new RegExp(`(?:${PASSWORD_WORDS}|${CREDENTIAL_WORDS}|(?:${KINDS_OF_KEY})_?key)s?(?:_?\\d+)?$`);
/** Matches a name that has a word for a secret in any position, as in `token_backup`. */
const POSSIBLE_SECRET_NAME = /(?:^|_)(?:(?:api)?keys?|token|secret|password|auth|credentials?|signature)(?:_|$)/;

/** Matches names for the tokens of a language model, such as `eos_token` or `input_tokens`, but not `api_tokens`. */
const MODEL_TOKENS = /(?:^|_)(?:bos|eos|pad|unk|stop|per|first)_token$|(?<!(?:api|auth|access|refresh|bearer)_?)tokens$/;
/** Matches names of keys that are not secret, such as `cache_key`. */
const LOOKUP_KEY = /(?:^|_)(?:cache|redis|public|idempotency|sort|partition|foreign|column|routing)_keys?$/;
/** Matches names of facts about a secret, such as `token_url` or `api_key_required`. */
const ABOUT_A_SECRET = /_(?:id|name|type|url|uri|endpoint|file|path|prefix|scope|at|expires|expiry|required|usage|count|limit|method)$/;

export function secrecyOf(name: string): Secrecy {
  if (!HAS_SECRET_WORD.test(name)) return 'none';
  const snakeCase = name.replace(/(?<=[a-z\d])(?=[A-Z])|[-. ]/g, '_').toLowerCase();
  // `tokens` is a list of API tokens in a node's configuration, and a count elsewhere.
  if (snakeCase === 'tokens') return 'possible';
  if (MODEL_TOKENS.test(snakeCase) || LOOKUP_KEY.test(snakeCase) || ABOUT_A_SECRET.test(snakeCase)) return 'none';
  if (SECRET_NAME.test(snakeCase)) return 'secret';
  return POSSIBLE_SECRET_NAME.test(snakeCase) ? 'possible' : 'none';
}

/** A value without spaces that is longer than this counts as generated, whatever its characters. */
const MAX_WORD_LENGTH = 32;
const MIN_GENERATED_LENGTH = 8;

export function looksGenerated(value: string): boolean {
  if (value.length < MIN_GENERATED_LENGTH || /\s/.test(value)) return false;
  return value.length > MAX_WORD_LENGTH || (/\d/.test(value) && /[a-z]/i.test(value));
}

/** Values that give nothing away: empty, a literal, a small count, masked, or redacted before. */
const HARMLESS = new RegExp(String.raw`^(?:|true|false|null|none|\d{1,3}|\*+|(?:\w+ )?${PLACEHOLDER})$`, 'i');

export const isHarmless = (value: string): boolean => HARMLESS.test(value);

export function isSecretValue(secrecy: Secrecy, value: string): boolean {
  if (secrecy === 'none' || isHarmless(value)) return false;
  return secrecy === 'secret' || looksGenerated(value);
}

/** Counts have many names, so a number is a secret only under a name that says so. */
export const isSecretNumber = (secrecy: Secrecy, digits: string): boolean => secrecy === 'secret' && /^\d{4,}$/.test(digits);
