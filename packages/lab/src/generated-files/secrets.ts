import { randomBytes } from 'node:crypto';
import type { EnvironmentName, LabSpec } from '../topology/spec.js';

/** The tokens and passwords of one lab. They are generated anew at each start. */
export interface LabSecrets {
  /** The API token of each identity by its id, including the staging identity. */
  readonly tokens: Readonly<Record<string, string>>;
  /** A global token of the production nodes that belongs to no identity. The lab uses it for its own requests. */
  readonly own: string;
  /** The password of each environment's MySQL account. */
  readonly nodes: Readonly<Record<EnvironmentName, string>>;
  /** The password of the read-only MySQL account. */
  readonly reader: string;
  /** The password of the MySQL account with which aisbf-check inserts and deletes its temporary test tokens. */
  readonly writer: string;
  /** The key that signs dashboard sessions. */
  readonly session: string;
  /** The password of the dashboard account. */
  readonly dashboard: string;
}

export const READ_ONLY_MYSQL_ACCOUNT = 'lab_reader';
export const WRITING_MYSQL_ACCOUNT = 'lab_writer';

function randomSecret(): string {
  return randomBytes(24).toString('hex');
}

export function makeSecrets(spec: LabSpec): LabSecrets {
  const identities = [...spec.identities, spec.stagingIdentity];
  return {
    tokens: Object.fromEntries(identities.map(({ id }) => [id, randomSecret()])),
    own: randomSecret(),
    nodes: { production: randomSecret(), staging: randomSecret() },
    reader: randomSecret(),
    writer: randomSecret(),
    session: randomSecret(),
    dashboard: randomSecret(),
  };
}

export function globalTokensOf(spec: LabSpec, secrets: LabSecrets, environment: EnvironmentName): readonly string[] {
  if (environment === 'staging') return [tokenOf(secrets, spec.stagingIdentity.id)];
  const identityTokens = spec.identities.filter(({ kind }) => kind === 'global').map(({ id }) => tokenOf(secrets, id));
  return [...identityTokens, secrets.own];
}

export function tokenOf(secrets: LabSecrets, identityId: string): string {
  const token = secrets.tokens[identityId];
  if (token === undefined)
    throw new Error(`Failed to find the token of ${identityId}: the lab has no such identity. Please use one of its own.`);
  return token;
}
