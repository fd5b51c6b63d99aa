import { createHash, createHmac, timingSafeEqual } from 'node:crypto';

// The fake node signs dashboard sessions as real AISBF does, with Starlette's format: `DATA.TIMESTAMP.SIGNATURE`.

/** AISBF stores no session data on the server. */
export type SessionData = Readonly<Record<string, string | number | boolean | null>>;

const MAX_AGE_SECONDS = 30 * 24 * 3600;
const TIMESTAMP_BYTES = 4;

/** Derives the key like Python's `itsdangerous` library: from its default salt `itsdangerous.Signer`, the word `signer` and the secret. */
const signingKey = (secret: string): Buffer => createHash('sha1').update(`itsdangerous.Signersigner${secret}`).digest();
const signature = (value: string, secret: string): string => createHmac('sha1', signingKey(secret)).update(value).digest('base64url');

function encodeTimestamp(seconds: number): string {
  const bytes = Buffer.alloc(TIMESTAMP_BYTES);
  bytes.writeUInt32BE(seconds);
  return bytes.toString('base64url');
}

/** Returns the `Set-Cookie` header of a session, in the format of Starlette's signed cookies. */
export function sessionCookie(data: SessionData, secret: string, nowSeconds: number): string {
  const value = `${Buffer.from(JSON.stringify(data)).toString('base64')}.${encodeTimestamp(nowSeconds)}`;
  return `session=${value}.${signature(value, secret)}; path=/; Max-Age=${MAX_AGE_SECONDS}; httponly; samesite=lax`;
}

/** Returns the session in a Cookie header, or undefined if it is missing, wrongly signed or expired. */
export function readSession(cookies: string, secret: string, nowSeconds: number): SessionData | undefined {
  const signed = /(?:^|;\s*)session=([^;]*)/.exec(cookies)?.[1] ?? '';
  const lastDot = signed.lastIndexOf('.');
  const value = signed.slice(0, Math.max(0, lastDot));
  const givenSignature = Buffer.from(signed.slice(lastDot + 1));
  const expectedSignature = Buffer.from(signature(value, secret));
  const isAuthentic = givenSignature.length === expectedSignature.length && timingSafeEqual(givenSignature, expectedSignature);
  if (lastDot < 0 || !isAuthentic) return undefined;
  const [data = '', stamp = ''] = value.split('.');
  const issuedAt = Buffer.from(stamp, 'base64url');
  if (issuedAt.length !== TIMESTAMP_BYTES || nowSeconds - issuedAt.readUInt32BE() > MAX_AGE_SECONDS) return undefined;
  const parsed: unknown = JSON.parse(Buffer.from(data, 'base64').toString('utf8'));
  return isSession(parsed) ? parsed : undefined;
}

const isSession = (value: unknown): value is SessionData => typeof value === 'object' && value !== null && !Array.isArray(value);
