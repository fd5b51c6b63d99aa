import { lookup } from 'node:dns';
import { resolve } from 'node:path';
import type { Node } from 'fake-aisbf/conformance';
import { Agent, buildConnector } from 'undici';
import { proxyFor } from '../../cluster-file/proxy-for.js';
import { readConfigurationText } from '../../cluster-file/read-text.js';
import { unquoted } from '../../cluster-file/typing-mistakes.js';
import { NO_PROXY_AT_ALL, saidProxy } from '../../cluster-file/with-proxy.js';
import { messageOf } from '../../model/message-of.js';
import { UsageError } from '../../run/exit-codes.js';
import { throughTunnel } from '../../runner/transports/http/connectors.js';
import type { Io } from '../process/io.js';

export interface VerifyOptions {
  readonly url: string;
  readonly token: string;
  readonly userToken?: string;
  readonly username?: string;
  readonly ca?: string;
  readonly proxy?: string;
  readonly json?: true;
}

const TUNNEL_LIMITS = { connectTimeoutMs: 10_000, headersTimeoutMs: 60_000 };

const HEADER_SAFE = /^[\x21-\x7e]+$/;

function readToken(option: string, given: string, env: Io['env']): string {
  const name = /^\$\{(\w+)\}$/.exec(given)?.[1];
  const value = name === undefined ? given : env[name];
  const source = name === undefined ? 'it' : `$${name}`;
  if (value === undefined) throw new UsageError(`Failed to read ${option}: there is no ${name} in the environment. Please set it.`);
  if (value === '') throw new UsageError(`Failed to read ${option}: ${source} is empty. Please give a token.`);
  if (!HEADER_SAFE.test(value))
    throw new UsageError(
      `Failed to read ${option}: ${source} holds a space, a line break or another character that no header can carry. Please copy it again.`,
    );
  return unquoted(value);
}

function parseNodeUrl(given: string): string {
  const url = /^https?:\/\//i.test(given) && URL.canParse(given) ? new URL(given) : undefined;
  if (url === undefined) {
    throw new UsageError(
      `Failed to read --url ${given}: not a valid http or https address. Please give the node's own, like http://10.0.0.1:17765.`,
    );
  }
  if (url.username !== '' || url.password !== '' || url.search !== '' || url.hash !== '') {
    // The message does not quote the URL, which may hold a password.
    throw new UsageError(
      "Failed to read --url: it holds a login, a query or a fragment. Please give the node's address alone, like http://10.0.0.1:17765.",
    );
  }
  return `${url.origin}${url.pathname.replace(/\/+$/, '')}`;
}

async function readCaFile(path: string, cwd: string): Promise<string> {
  try {
    return await readConfigurationText(resolve(cwd, path));
  } catch (error) {
    const why = messageOf(error);
    throw new UsageError(`Failed to read --ca ${path}: ${why}. Please name a file of certificates (PEM).`);
  }
}

function dispatcherTo(address: string, tlsOptions: { readonly ca?: string }, proxyOption: string | undefined, env: Io['env']): Agent {
  const isDirect = proxyOption === undefined || proxyOption === NO_PROXY_AT_ALL;
  const server = isDirect ? undefined : proxyFor(address, saidProxy(proxyOption, env));
  const direct = buildConnector({ ...tlsOptions, allowH2: false });
  if (server === undefined) return new Agent({ connect: direct });
  return new Agent({ connect: throughTunnel(server, new URL(address), { limits: TUNNEL_LIMITS, lookup }, direct) });
}

/** @throws {UsageError} if an option is invalid */
export async function targetNodeOf({ url, token, userToken, username, ca, proxy }: VerifyOptions, { env, cwd }: Io): Promise<Node> {
  const address = parseNodeUrl(url);
  if ((userToken === undefined) !== (username === undefined)) {
    throw new UsageError('Failed to send requests as a user: --user-token and --username go together. Please give both, or neither.');
  }
  const globalToken = readToken('--token', token, env);
  const hasUser = userToken !== undefined && username !== undefined;
  const user = hasUser ? { user: { name: username, token: readToken('--user-token', userToken, env) } } : {};
  const tlsOptions = ca === undefined ? {} : { ca: await readCaFile(ca, cwd) };
  return { url: address, token: globalToken, ...user, dispatcher: dispatcherTo(address, tlsOptions, proxy, env) };
}
