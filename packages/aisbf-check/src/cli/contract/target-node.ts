import { lookup } from 'node:dns';
import type { Node } from 'fake-aisbf/conformance';
import { Agent, buildConnector } from 'undici';
import { proxyFor } from '../../cluster-file/proxy-for.js';
import { readConfigurationText } from '../../cluster-file/read-text.js';
import { unquoted } from '../../cluster-file/typed-signs.js';
import { NO_PROXY_AT_ALL, saidProxy } from '../../cluster-file/with-proxy.js';
import { throughTunnel } from '../../probe/transports/http/connectors.js';
import { UsageError } from '../process/exit-codes.js';
import type { Io } from '../process/io.js';

/** The options of `aisbf-check contract verify` as commander reads them. */
export interface VerifyOptions {
  readonly url: string;
  readonly token: string;
  readonly userToken?: string;
  readonly username?: string;
  readonly ca?: string;
  readonly proxy?: string;
  readonly json?: true;
}

/** Of the way through a proxy. */
const LIMITS = { connectTimeoutMs: 10_000, headersTimeoutMs: 60_000 };

/** What an HTTP header can carry. */
const SENDABLE = /^[\x21-\x7e]+$/;

/** A token as given, or `${NAME}` of the environment. */
function secretOf(option: string, given: string, env: Io['env']): string {
  const name = /^\$\{(\w+)\}$/.exec(given)?.[1];
  const value = name === undefined ? given : env[name];
  const from = name === undefined ? 'it' : `$${name}`;
  if (value === undefined) throw new UsageError(`Failed to read ${option}: there is no ${name} in the environment. Please set it.`);
  if (value === '') throw new UsageError(`Failed to read ${option}: ${from} is empty. Please give a token.`);
  if (!SENDABLE.test(value))
    throw new UsageError(
      `Failed to read ${option}: ${from} holds a space, a line break or another character that no header can carry. Please copy it again.`,
    );
  return unquoted(value);
}

/** Everything up to the path; a query belongs to no node. */
function addressOf(given: string): string {
  const url = /^https?:\/\//i.test(given) && URL.canParse(given) ? new URL(given) : undefined;
  if (url === undefined) {
    throw new UsageError(
      `Failed to read --url ${given}: not a valid http or https address. Please give the node's own, like http://10.0.0.1:17765.`,
    );
  }
  if (url.username !== '' || url.password !== '' || url.search !== '' || url.hash !== '') {
    // Not repeated: it may hold a password.
    throw new UsageError(
      "Failed to read --url: it holds a login, a query or a fragment. Please give the node's address alone, like http://10.0.0.1:17765.",
    );
  }
  return `${url.origin}${url.pathname.replace(/\/+$/, '')}`;
}

async function authority(path: string): Promise<string> {
  try {
    return await readConfigurationText(path);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new UsageError(`Failed to read --ca ${path}: ${why}. Please name a file of certificates (PEM).`);
  }
}

/** Connections to the node: directly whatever the environment says, or by CONNECT through the proxy that `--proxy` names. */
function dispatcherTo(address: string, trusted: { readonly ca?: string }, said: string | undefined, env: Io['env']): Agent {
  const server = said === undefined || said === NO_PROXY_AT_ALL ? undefined : proxyFor(address, saidProxy(said, env));
  if (server === undefined) return new Agent({ connect: trusted });
  const direct = buildConnector(trusted);
  return new Agent({ connect: throughTunnel(server, new URL(address), { limits: LIMITS, lookup }, direct) });
}

/** The node that the command line names. @throws UsageError */
export async function nodeOf({ url, token, userToken, username, ca, proxy }: VerifyOptions, env: Io['env']): Promise<Node> {
  const address = addressOf(url);
  if ((userToken === undefined) !== (username === undefined)) {
    throw new UsageError('Failed to send requests as a user: --user-token and --username go together. Please give both, or neither.');
  }
  const global = secretOf('--token', token, env);
  const user =
    userToken === undefined || username === undefined ? {} : { user: { name: username, token: secretOf('--user-token', userToken, env) } };
  const trusted = ca === undefined ? {} : { ca: await authority(ca) };
  return { url: address, token: global, ...user, dispatcher: dispatcherTo(address, trusted, proxy, env) };
}
