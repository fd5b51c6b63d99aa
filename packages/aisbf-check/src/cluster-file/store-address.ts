import { attempt } from 'es-toolkit';
import { UNENCODED_PASSWORD_PROBLEM } from './address-problem.js';

const isDecodable = (text: string): boolean => attempt(() => decodeURIComponent(text))[0] === null;

/** `redis://default:4711/x@cache` is a valid URL, but with the host `default` and the port 4711. */
function endsInsidePassword({ pathname, search, hash }: URL): boolean {
  // The value of a parameter may have an @. Without a path before it, that parameter is more likely the rest of a password.
  const values = pathname === '' ? /(?<=[?&](?:username|password))=[^&]*/g : /=[^&]*/g;
  return `${pathname}${search.replace(values, '')}${hash}`.includes('@');
}

function mysqlProblem({ username, password, pathname, searchParams }: URL): string | undefined {
  if (!isDecodable(pathname)) return "not a valid address; write each % in the database's name as %25";
  const socket = ['unix_socket', 'socket'].find((name) => searchParams.has(name));
  if (socket !== undefined) return `the driver ignores ?${socket}; write ?socketPath`;
  const hasLoginInQuery = (username === '' && searchParams.has('user')) || (password === '' && searchParams.has('password'));
  return hasLoginInQuery ? `the driver ignores a login after the ?; write mysql://USER:\${PASSWORD}@HOST/DATABASE` : undefined;
}

/** The driver reads database 0 if the path is no number. */
const redisProblem = ({ pathname }: URL): string | undefined =>
  /^\/?(\d+\/?)?$/.test(pathname) ? undefined : "not a valid address; after HOST:PORT, write only the database's number, such as /0";

/** Says why a store's driver would misread a valid URL, so that a run would blame a healthy store. It quotes no part of the URL. */
export function storeAddressProblem(url: URL): string | undefined {
  if (endsInsidePassword(url)) return UNENCODED_PASSWORD_PROBLEM;
  if (!isDecodable(`${url.username}:${url.password}`)) return 'not a valid address; write each % in the user and the password as %25';
  return url.protocol.startsWith('redis') ? redisProblem(url) : mysqlProblem(url);
}
