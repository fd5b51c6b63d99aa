/** Generates the SQL that fills a new lab's MySQL server. `spec` describes the lab's cluster, and `tables` is the SQL for AISBF's tables. */
import type { EnvironmentName, LabSpec, SpecIdentity } from '../spec/spec.js';
import { providerJson } from './build-setup.js';
import { type LabSecrets, READ_ONLY_MYSQL_ACCOUNT, tokenOf, WRITING_MYSQL_ACCOUNT } from './secrets.js';

/** Returns the text as a SQL string literal. */
export function sqlStringLiteral(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "''")}'`;
}

/**
 * Joins statements or scripts, each with exactly one semicolon. Empty parts are dropped, because MySQL rejects them.
 * A lab without users has such a part.
 */
function joinStatements(...parts: readonly string[]): string {
  return parts
    .map((part) => part.trim().replace(/;$/, ''))
    .filter((part) => part !== '')
    .map((part) => `${part};\n`)
    .join('');
}

/**
 * Returns SQL that creates a schema, its tables, and an account that can access only this schema.
 * The restriction matters: a node of released AISBF falls back to SQLite if its account sees 2 schemas.
 */
export function schemaSeed(tables: string, schema: string, account: string, password: string): string {
  return joinStatements(
    `CREATE DATABASE ${schema}`,
    `CREATE USER ${sqlStringLiteral(account)}@'%' IDENTIFIED BY ${sqlStringLiteral(password)}`,
    `GRANT ALL ON ${schema}.* TO ${sqlStringLiteral(account)}@'%'`,
    `USE ${schema}`,
    tables,
  );
}

const usernameOf = (user: SpecIdentity): string => user.username ?? user.id;

/**
 * Returns SQL that inserts a user, their token and their private provider. `tier_id` stays NULL, because released AISBF returns 500 for
 * nearly every request of a user who has an account tier.
 *
 * @param userExists whether an earlier identity has already inserted this user, with another token
 */
function userSeed(user: SpecIdentity, id: number, token: string, userExists: boolean): string {
  const name = sqlStringLiteral(usernameOf(user));
  const insertUser = `INSERT INTO users (id, username, password_hash, role, created_by, email_verified, display_name, tier_id)
      VALUES (${id}, ${name}, SHA2(${sqlStringLiteral(token)}, 256), ${sqlStringLiteral(user.role ?? 'user')}, 'seed', 1, ${name}, NULL)`;
  const rows = [
    ...(userExists ? [] : [insertUser]),
    `INSERT INTO user_api_tokens (user_id, token, description, scope)
      VALUES (${id}, ${sqlStringLiteral(token)}, 'seed', ${sqlStringLiteral(user.scope ?? 'both')})`,
  ];
  const { own: privateProvider } = user;
  if (privateProvider === undefined) return joinStatements(...rows);
  const config = sqlStringLiteral(JSON.stringify(providerJson(privateProvider)));
  return joinStatements(
    ...rows,
    `INSERT INTO user_providers (user_id, provider_id, config) VALUES (${id}, ${sqlStringLiteral(privateProvider.id)}, ${config})`,
  );
}

/** Returns the rows of the table `providers`. Only nodes that behave as AISBF is documented (the contract `playbook`) need them. */
function providersSeed(spec: LabSpec): readonly string[] {
  if (spec.contract !== 'playbook') return [];
  return spec.providers.map(
    ({ id, type }) => `INSERT INTO providers (name, type, enabled) VALUES (${sqlStringLiteral(id)}, ${sqlStringLiteral(type)}, 1)`,
  );
}

/** Returns SQL that inserts the production rows into the current schema. */
function rowsSeed(spec: LabSpec, secrets: LabSecrets): string {
  const users = spec.identities.filter(({ kind }) => kind === 'user');
  const seeds = users.map((user, index) => {
    // Identities with the same username share one row of `users`, which the first of them inserts.
    const firstIndex = users.findIndex((other) => usernameOf(other) === usernameOf(user));
    const userId = firstIndex + 1;
    const userExists = firstIndex !== index;
    return userSeed(user, userId, tokenOf(secrets, user.id), userExists);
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
    `CREATE USER ${sqlStringLiteral(READ_ONLY_MYSQL_ACCOUNT)}@'%' IDENTIFIED BY ${sqlStringLiteral(secrets.reader)}`,
    `GRANT SELECT ON ${schema}.* TO ${sqlStringLiteral(READ_ONLY_MYSQL_ACCOUNT)}@'%'`,
    `CREATE USER ${sqlStringLiteral(WRITING_MYSQL_ACCOUNT)}@'%' IDENTIFIED BY ${sqlStringLiteral(secrets.writer)}`,
    `GRANT SELECT ON ${schema}.* TO ${sqlStringLiteral(WRITING_MYSQL_ACCOUNT)}@'%'`,
    `GRANT INSERT, DELETE, UPDATE (is_active) ON ${schema}.user_api_tokens TO ${sqlStringLiteral(WRITING_MYSQL_ACCOUNT)}@'%'`,
  );
}
