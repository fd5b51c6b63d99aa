import type { EnvironmentName, LabSpec, SpecIdentity } from '../spec/spec.js';
import { providerJson } from './build-setup.js';
import { type LabSecrets, READER, tokenOf, WRITER } from './secrets.js';

/** Returns the text as a SQL string literal. */
export function quoted(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "''")}'`;
}

/** Joins statements or scripts, each with exactly one semicolon. Empty ones (in a lab without users) are dropped, because MySQL rejects them. */
function joinStatements(...parts: readonly string[]): string {
  return parts
    .map((part) => part.trim().replace(/;$/, ''))
    .filter((part) => part !== '')
    .map((part) => `${part};\n`)
    .join('');
}

/** Returns SQL that creates a schema, its tables and an account for it alone. A released node falls back to SQLite if it sees 2 schemas. */
export function schemaSeed(tables: string, schema: string, account: string, password: string): string {
  return joinStatements(
    `CREATE DATABASE ${schema}`,
    `CREATE USER ${quoted(account)}@'%' IDENTIFIED BY ${quoted(password)}`,
    `GRANT ALL ON ${schema}.* TO ${quoted(account)}@'%'`,
    `USE ${schema}`,
    tables,
  );
}

const usernameOf = (user: SpecIdentity): string => user.username ?? user.id;

/**
 * Returns SQL that inserts a user, their token and their provider. The user has no tier, because released nodes return 500 for nearly
 * every request of a user with one.
 *
 * @param userExists whether an earlier identity has already inserted this user, with another token
 */
function userSeed(user: SpecIdentity, id: number, token: string, userExists: boolean): string {
  const name = quoted(usernameOf(user));
  const row = `INSERT INTO users (id, username, password_hash, role, created_by, email_verified, display_name, tier_id)
      VALUES (${id}, ${name}, SHA2(${quoted(token)}, 256), ${quoted(user.role ?? 'user')}, 'seed', 1, ${name}, NULL)`;
  const rows = [
    ...(userExists ? [] : [row]),
    `INSERT INTO user_api_tokens (user_id, token, description, scope)
      VALUES (${id}, ${quoted(token)}, 'seed', ${quoted(user.scope ?? 'both')})`,
  ];
  if (user.own === undefined) return joinStatements(...rows);
  const config = quoted(JSON.stringify(providerJson(user.own)));
  return joinStatements(
    ...rows,
    `INSERT INTO user_providers (user_id, provider_id, config) VALUES (${id}, ${quoted(user.own.id)}, ${config})`,
  );
}

function providersSeed(spec: LabSpec): readonly string[] {
  if (spec.contract !== 'playbook') return [];
  return spec.providers.map(({ id, type }) => `INSERT INTO providers (name, type, enabled) VALUES (${quoted(id)}, ${quoted(type)}, 1)`);
}

/** Returns SQL that inserts the production rows into the current schema. */
function rowsSeed(spec: LabSpec, secrets: LabSecrets): string {
  const users = spec.identities.filter(({ kind }) => kind === 'user');
  const seeds = users.map((user, index) => {
    const first = users.findIndex((other) => usernameOf(other) === usernameOf(user));
    return userSeed(user, first + 1, tokenOf(secrets, user.id), first !== index);
  });
  return joinStatements(...seeds, ...providersSeed(spec));
}

function environmentSeed(spec: LabSpec, secrets: LabSecrets, tables: string, name: EnvironmentName): string {
  const { schema, account } = spec.environments[name];
  return schemaSeed(tables, schema, account, secrets.nodes[name]);
}

/** Returns SQL that creates the production schema with its users, tokens and account, on the lab's server or on a clone. */
export function productionSeed(spec: LabSpec, secrets: LabSecrets, tables: string): string {
  return joinStatements(environmentSeed(spec, secrets, tables, 'production'), rowsSeed(spec, secrets));
}

/** Returns SQL that seeds the lab's MySQL server with both environments and the accounts of the cluster file. */
export function serverSeed(spec: LabSpec, secrets: LabSecrets, tables: string): string {
  const { schema } = spec.environments.production;
  return joinStatements(
    productionSeed(spec, secrets, tables),
    environmentSeed(spec, secrets, tables, 'staging'),
    `CREATE USER ${quoted(READER)}@'%' IDENTIFIED BY ${quoted(secrets.reader)}`,
    `GRANT SELECT ON ${schema}.* TO ${quoted(READER)}@'%'`,
    `CREATE USER ${quoted(WRITER)}@'%' IDENTIFIED BY ${quoted(secrets.writer)}`,
    `GRANT SELECT ON ${schema}.* TO ${quoted(WRITER)}@'%'`,
    `GRANT INSERT, DELETE, UPDATE (is_active) ON ${schema}.user_api_tokens TO ${quoted(WRITER)}@'%'`,
  );
}
