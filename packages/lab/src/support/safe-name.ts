import { hash } from 'node:crypto';

const PLAIN_NAME = /^[a-z\d][\w.-]{0,62}$/i;

/**
 * Returns a name that is safe as one part of a path or host name. Ids may come from somebody else's run record, and hold any text.
 * A plain name stays as it is, and different names stay different.
 */
export function safeName(name: string): string {
  if (PLAIN_NAME.test(name)) return name;
  const words = name.slice(-40).match(/[a-z\d]+/gi) ?? [];
  return [...words, hash('sha256', JSON.stringify(name), 'hex').slice(0, 12)].join('-');
}
