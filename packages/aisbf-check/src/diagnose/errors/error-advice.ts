import type { LikelyCause } from '../../model/finding.js';
import type { QuotedErrorClass } from './error-classes.js';

/** The names of the components that take part in an error, for use in a sentence. */
export interface Parties {
  /** The component that tried to connect or to log in. */
  readonly caller: string;
  /** The component that the caller tried to reach. */
  readonly target: string;
  /** The component that produced the error message. */
  readonly reporter: string;
}

interface Advice {
  /** How a sentence names the error, for example "a TLS error" in "requests fail with a TLS error". */
  readonly name: string;
  /** True if the error points to the node itself, or to its link to a provider that may be healthy. */
  readonly isInfrastructure?: true;
  /** Returns the first thing that the user should try. */
  readonly firstCheck: (parties: Parties) => string;
  /** Returns the possible causes, each with a way to confirm it. */
  readonly likely?: (parties: Parties) => readonly LikelyCause[];
}

/** The first troubleshooting step for each class of error message that a finding may quote. */
export const ERROR_ADVICE: Readonly<Record<QuotedErrorClass, Advice>> = {
  proxy: {
    name: 'a proxy error',
    isInfrastructure: true,
    firstCheck: ({ caller }) =>
      `Check the outbound proxy of ${caller} (HTTP_PROXY, HTTPS_PROXY, NO_PROXY): its address and its account. Status 407 means that it rejects the login.`,
  },
  certificate: {
    name: 'a certificate error',
    isInfrastructure: true,
    firstCheck: ({ caller, target }) =>
      `From the machine of ${caller}, run \`openssl s_client\` against ${target}. Compare issuer, names and dates of the certificate with the CA bundle there (SSL_CERT_FILE).`,
  },
  tls: {
    name: 'a TLS error',
    isInfrastructure: true,
    firstCheck: ({ caller, target }) =>
      `From the machine of ${caller}, run \`openssl s_client\` against ${target}: does that port use TLS, and in which versions?`,
  },
  'name-resolution': {
    name: 'a name resolution error',
    isInfrastructure: true,
    firstCheck: ({ caller, target }) =>
      `Check name resolution (DNS) on the machine of ${caller}: run \`getent hosts\` for ${target}. If other names resolve, check its spelling; if none does, /etc/resolv.conf.`,
  },
  disk: {
    name: 'a disk error',
    isInfrastructure: true,
    firstCheck: ({ reporter }) =>
      `Run \`df -h\` and \`df -i\` on the machine of ${reporter}, and look for a volume that is full or read-only.`,
  },
  memory: {
    name: 'a lack of memory',
    isInfrastructure: true,
    firstCheck: ({ reporter }) => `Compare the memory that ${reporter} uses with its limit, and with that of its machine or container.`,
  },
  'process-limit': {
    name: 'a process limit',
    isInfrastructure: true,
    firstCheck: ({ reporter }) => `Count the open files, sockets and threads of ${reporter}, and compare them with /proc/PID/limits.`,
  },
  'connection-limit': {
    name: 'a connection limit',
    firstCheck: ({ reporter }) => `Count the connections of ${reporter} by client, and compare them with the limit that the error names.`,
  },
  'file-permission': {
    name: 'a permission error',
    isInfrastructure: true,
    firstCheck: ({ reporter }) => `Compare owner and mode of the file in the error with the user that ${reporter} runs as.`,
  },
  software: {
    name: 'a Python exception',
    isInfrastructure: true,
    firstCheck: ({ reporter }) =>
      `Read the traceback in the log of ${reporter}. Then compare its image and packages (\`pip freeze\`) with those before the last deployment.`,
  },
  'api-key': {
    name: 'a rejected API key',
    firstCheck: ({ caller, target }) => `Compare the API key that ${caller} sends to ${target} with a valid key of that account.`,
  },
  login: {
    name: 'a rejected login',
    firstCheck: ({ caller }) => `Compare user and password in the configuration of ${caller} with the account that the error names.`,
  },
  'rate-limit': {
    name: 'a rate limit',
    firstCheck: ({ reporter }) => `Compare the rate of requests with the limit of ${reporter}, which may count by key or by address.`,
  },
  'no-connection': {
    name: 'a connection error',
    firstCheck: ({ caller, target }) => `From the machine of ${caller}, connect to ${target} with \`curl -v\`.`,
    likely: ({ caller }) => [
      { cause: 'Nothing listens at that address', check: 'the same connection fails from any other machine' },
      { cause: 'Host or port is wrong', check: `compare the configuration of ${caller} with an address that works` },
      { cause: 'A firewall or route blocks the connection', check: 'it succeeds from a machine in another network' },
    ],
  },
  'broken-connection': {
    name: 'a broken connection',
    firstCheck: ({ caller, target }) =>
      `From the machine of ${caller}, send a request to ${target}. Look for restarts there, and for a proxy or firewall in between that ends connections.`,
  },
  timeout: {
    name: 'a timeout',
    firstCheck: ({ caller, target }) =>
      `From the machine of ${caller}, time a request to ${target} with \`curl -v\`: no connection points to a firewall, a late response to the server.`,
  },
};
