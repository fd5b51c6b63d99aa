import { randomBytes } from 'node:crypto';
import type { Cluster } from '../../cluster-file/cluster.js';
import { entrySecretsOf } from '../../cluster-file/entry-headers.js';
import { loginSecrets } from '../../cluster-file/proxy-login.js';
import type { Bearer, FormValue, SqlValue } from '../../model/probe-request.js';
import { Secret } from '../../model/secret.js';
import type { Redactor } from '../../record/redact.js';

/** A request needs a setting that the cluster file does not declare. */
export class NeedMissing extends Error {
  override readonly name = 'NeedMissing';
}

export function notifySecrets({ slack, teams, webhook, pagerduty, email, github }: NonNullable<Cluster['notify']>): readonly Secret[] {
  const all = [slack, teams, webhook?.url, webhook?.key, pagerduty?.routingKey, email?.smtp, github?.token];
  return all.filter((secret) => secret !== undefined);
}

export function secretsOf(cluster: Cluster): readonly Secret[] {
  const { mysql, redis } = cluster;
  const storeUrls = [mysql?.url, mysql?.writeUrl, mysql?.nodesAccount, redis?.url];
  const neighbourTokens = cluster.neighbours.map((neighbour) => neighbour.probe?.identity.token);
  const passwords = (cluster.dashboards ?? []).map((account) => account.password);
  const identityTokens = cluster.identities.map((identity) => identity.token);
  const all = [
    ...identityTokens,
    ...passwords,
    ...storeUrls,
    ...neighbourTokens,
    ...(cluster.notify === undefined ? [] : notifySecrets(cluster.notify)),
    cluster.rateLimit?.identity.token,
    ...loginSecrets(cluster.proxy),
    ...entrySecretsOf(cluster),
  ];
  return all.filter((secret) => secret !== undefined);
}

/** Probes refer to tokens and passwords by name, so that records hold no secret. This class resolves them just before sending. */
export class Tokens {
  /** Random tokens that exist only for this run, by name. Each is generated on first use. */
  readonly #ephemeral = new Map<string, Secret>();
  /** A token that no node knows, for testing that it is rejected. */
  readonly #wrongToken = new Secret('a wrong token', `aisbf-check-${randomBytes(24).toString('base64url')}`);

  constructor(
    readonly cluster: Cluster,
    readonly redactor: Redactor,
  ) {
    this.redactor.add(this.#wrongToken);
  }

  /** Returns the token to send, or undefined for an anonymous request. @throws {NeedMissing} */
  bearer(bearer: Bearer): Secret | undefined {
    switch (bearer.kind) {
      case 'none':
        return undefined;
      case 'wrong':
        return this.#wrongToken;
      case 'ephemeral':
        return this.#ephemeralToken(bearer.name);
      case 'identity':
        return this.#tokenOf(bearer.id);
      case 'rate-limit':
        return this.#rateLimitedToken();
      case 'neighbour':
        return this.#neighbourToken(bearer.name);
    }
  }

  /** Returns the value to bind in an SQL statement. A value that is an object names a token, and resolves to that token. @throws {NeedMissing} */
  sqlValue(value: SqlValue): string | number | null {
    if (typeof value !== 'object' || value === null) return value;
    const token = 'ephemeral' in value ? this.#ephemeralToken(value.ephemeral) : this.#tokenOf(value.tokenOf);
    return token.reveal();
  }

  /** Returns the URL-encoded body of a form. @throws {NeedMissing} */
  form(fields: Readonly<Record<string, FormValue>>): string {
    const resolvedFields = Object.entries(fields).map(([name, value]): [string, string] => [
      name,
      typeof value === 'string' ? value : this.#passwordOf(value.passwordOf).reveal(),
    ]);
    return new URLSearchParams(resolvedFields).toString();
  }

  #passwordOf(id: string): Secret {
    const account = this.cluster.dashboards?.find((candidate) => candidate.id === id);
    if (!account) throw new NeedMissing(`no dashboard identity ${id} is declared`);
    return account.password;
  }

  #ephemeralToken(name: string): Secret {
    const existing = this.#ephemeral.get(name);
    if (existing) return existing;
    const token = new Secret(`ephemeral ${name}`, randomBytes(32).toString('base64url'));
    this.#ephemeral.set(name, token);
    this.redactor.add(token);
    return token;
  }

  #tokenOf(id: string): Secret {
    const identity = this.cluster.identities.find((candidate) => candidate.id === id);
    if (!identity) throw new NeedMissing(`no identity ${id} is declared`);
    return identity.token;
  }

  #rateLimitedToken(): Secret {
    const { rateLimit } = this.cluster;
    if (!rateLimit) throw new NeedMissing('no rateLimit is declared');
    return rateLimit.identity.token;
  }

  #neighbourToken(name: string): Secret {
    const probe = this.cluster.neighbours.find((neighbour) => neighbour.name === name)?.probe;
    if (!probe) throw new NeedMissing(`no probe of the neighbour ${name} is declared`);
    return probe.identity.token;
  }
}
