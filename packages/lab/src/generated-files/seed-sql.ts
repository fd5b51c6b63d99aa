import type { EnvironmentName, LabSpec, SpecIdentity } from '../topology/spec.js';
import { providerJson } from './build-setup.js';
import { type LabSecrets, READ_ONLY_MYSQL_ACCOUNT, tokenOf, WRITING_MYSQL_ACCOUNT } from './secrets.js';

/** Returns the text as a SQL string literal. */
export function sqlStringLiteral(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "''")}'`;
}

/**
 * Joins statements or scripts, and ends each with exactly one semicolon. MySQL rejects empty statements, so empty parts are dropped.
 * For example, the script that inserts the rows is empty in a lab without users.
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
export function schemaSeed(tablesSql: string, schema: string, account: string, password: string): string {
  return joinStatements(
    `CREATE DATABASE ${schema}`,
    `CREATE USER ${sqlStringLiteral(account)}@'%' IDENTIFIED BY ${sqlStringLiteral(password)}`,
    `GRANT ALL ON ${schema}.* TO ${sqlStringLiteral(account)}@'%'`,
    `USE ${schema}`,
    tablesSql,
  );
}

const usernameOf = (user: SpecIdentity): string => user.username ?? user.id;

/**
 * Returns SQL that inserts a user, their token and their private provider. `tier_id` stays NULL, because released AISBF returns 500 for
 * nearly every request of a user who has an account tier.
 *
 * @param userExists whether the row in `users` already exists, because the user has several tokens
 */
function userSeed(user: SpecIdentity, userId: number, token: string, userExists: boolean): string {
  const name = sqlStringLiteral(usernameOf(user));
  const insertUser = `INSERT INTO users (id, username, password_hash, role, created_by, email_verified, display_name, tier_id)
      VALUES (${userId}, ${name}, SHA2(${sqlStringLiteral(token)}, 256), ${sqlStringLiteral(user.role ?? 'user')}, 'seed', 1, ${name}, NULL)`;
  const inserts = [
    ...(userExists ? [] : [insertUser]),
    `INSERT INTO user_api_tokens (user_id, token, description, scope)
      VALUES (${userId}, ${sqlStringLiteral(token)}, 'seed', ${sqlStringLiteral(user.scope ?? 'both')})`,
  ];
  if (user.own === undefined) return joinStatements(...inserts);
  const config = sqlStringLiteral(JSON.stringify(providerJson(user.own)));
  return joinStatements(
    ...inserts,
    `INSERT INTO user_providers (user_id, provider_id, config) VALUES (${userId}, ${sqlStringLiteral(user.own.id)}, ${config})`,
  );
}

/** Returns SQL that fills the table `providers`. Only nodes that follow AISBF's documentation (`playbook`) need that table. */
function providersSeed(spec: LabSpec): readonly string[] {
  if (spec.contract !== 'playbook') return [];
  return spec.providers.map(
    ({ id, type }) => `INSERT INTO providers (name, type, enabled) VALUES (${sqlStringLiteral(id)}, ${sqlStringLiteral(type)}, 1)`,
  );
}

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

function environmentSeed(spec: LabSpec, secrets: LabSecrets, tablesSql: string, name: EnvironmentName): string {
  const { schema, account } = spec.environments[name];
  return schemaSeed(tablesSql, schema, account, secrets.nodes[name]);
}

/** Returns SQL that creates the production schema with its users, tokens and MySQL account. */
export function productionSeed(spec: LabSpec, secrets: LabSecrets, tablesSql: string): string {
  return joinStatements(environmentSeed(spec, secrets, tablesSql, 'production'), rowsSeed(spec, secrets));
}

export function serverSeed(spec: LabSpec, secrets: LabSecrets, tablesSql: string): string {
  const { schema } = spec.environments.production;
  return joinStatements(
    productionSeed(spec, secrets, tablesSql),
    environmentSeed(spec, secrets, tablesSql, 'staging'),
    `CREATE USER ${sqlStringLiteral(READ_ONLY_MYSQL_ACCOUNT)}@'%' IDENTIFIED BY ${sqlStringLiteral(secrets.reader)}`,
    `GRANT SELECT ON ${schema}.* TO ${sqlStringLiteral(READ_ONLY_MYSQL_ACCOUNT)}@'%'`,
    `CREATE USER ${sqlStringLiteral(WRITING_MYSQL_ACCOUNT)}@'%' IDENTIFIED BY ${sqlStringLiteral(secrets.writer)}`,
    `GRANT SELECT ON ${schema}.* TO ${sqlStringLiteral(WRITING_MYSQL_ACCOUNT)}@'%'`,
    `GRANT INSERT, DELETE, UPDATE (is_active) ON ${schema}.user_api_tokens TO ${sqlStringLiteral(WRITING_MYSQL_ACCOUNT)}@'%'`,
  );
}
