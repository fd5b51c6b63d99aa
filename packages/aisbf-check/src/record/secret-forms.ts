import { percentDecode } from '../model/url-parameters.js';

/** A shorter piece of base64 could match other text by chance. */
const MIN_PIECE_LENGTH = 11;

/**
 * Returns the forms in which a secret may appear in a response: plain, URL-encoded, escaped for JSON, and in base64, also within a longer
 * base64 text. If the secret is a URL, the forms of its password are included.
 */
export function encodedFormsOf(value: string): readonly string[] {
  if (value === '') return [];
  const plain = [value, ...passwordsOf(value)];
  return [...new Set(plain.flatMap((text) => [text, ...encodingsOf(text)]))].filter((form) => form !== '');
}

function encodingsOf(text: string): readonly string[] {
  const bytes = Buffer.from(text, 'utf8');
  // HTML forms encode some characters differently from URLs. A field without a name is serialised as `=VALUE`.
  const formEncoded = new URLSearchParams([['', text]]).toString().slice('='.length);
  const jsonEscaped = JSON.stringify(text).slice(1, -1);
  return [
    encodeURIComponent(text),
    formEncoded,
    jsonEscaped,
    bytes.toString('base64'),
    bytes.toString('base64url'),
    ...[0, 1, 2].flatMap((shift) => base64PiecesAt(bytes, shift)),
  ];
}

/**
 * Returns the base64 text that a value always produces inside a longer text. Base64 encodes each group of 3 bytes as 4 characters, and
 * the value may start `shift` bytes into a group. A group that also holds neighbouring bytes is cut off, because its characters vary.
 */
function base64PiecesAt(value: Buffer, shift: number): readonly string[] {
  const shifted = Buffer.concat([Buffer.alloc(shift), value]);
  const from = shift === 0 ? 0 : 4;
  const to = Math.floor(shifted.length / 3) * 4;
  return [shifted.toString('base64'), shifted.toString('base64url')]
    .map((text) => text.slice(from, to))
    .filter((piece) => piece.length >= MIN_PIECE_LENGTH);
}

function passwordsOf(value: string): readonly string[] {
  if (!value.includes('://') || !URL.canParse(value)) return [];
  const { password } = new URL(value);
  if (password === '') return [];
  return [password, percentDecode(password)];
}
