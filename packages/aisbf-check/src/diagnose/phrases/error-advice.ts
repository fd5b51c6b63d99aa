import type { QuotedErrorClass } from '../../model/error-classes.js';
import type { LikelyCause } from '../../model/finding.js';
import { withSetting } from './balancer-settings.js';

/** The names of the components that take part in an error, for use in a sentence. */
export interface Parties {
  /** The component that tried to connect or to log in. */
  readonly caller: string;
  /** The component that the caller tried to reach. */
  readonly target: string;
  /** The component that produced the error message. */
  readonly reporter: string;
  /** The reporter is the balancer or a proxy, which stands between applications and nodes. */
  readonly isGateway?: true;
  /** The error came from a call to a provider. */
  readonly isProvider?: true;
  /** A field that the error names, and the request lacks. */
  readonly unsentField?: string | undefined;
  /** The parameter of the request that the error names. */
  readonly param?: string | undefined;
}

interface Advice {
  /** How a sentence names the error, for example "a TLS error" in "requests fail with a TLS error". */
  readonly name: string;
  /** True if the error points to the node itself, or to its link to a provider that may be healthy. */
  readonly isInfrastructure?: true;
  /** True if the request may be what is wrong, so that a change of route policy does not follow. */
  readonly isAboutRequest?: true;
  readonly firstCheck: (parties: Parties) => string;
  readonly likely?: (parties: Parties) => readonly LikelyCause[];
}

const NODES_SHAPE_REQUEST =
  'Then check the model and its settings in rotations.json and providers.json, because nodes choose the model and may add or drop fields.';

export const droppedFieldFact = (fields: string): string =>
  `the error names ${fields}, which the request has and nodes of this release drop`;

export const droppedFieldAdvice = (fields: string): string =>
  `Nodes drop ${fields} before they call the provider, so the application cannot supply it. Give the route a model or mode that works without it, or call the provider directly.`;

/** These errors seem to be about the request. If a plain chat gets one too, no change of a spec's request can avoid it. */
export const REQUEST_ERRORS: readonly string[] = ['bad-request', 'too-large', 'content-policy'] satisfies QuotedErrorClass[];

export function plainChatAdvice({ param, unsentField }: Parties): string {
  const field = unsentField === undefined ? '' : ` The error names ${unsentField}, which the request does not contain.`;
  const named = field === '' && param !== undefined ? ` The error names the parameter ${param}.` : field;
  return `The run's own plain chat gets this error, so check what nodes supply: the key, the model and added fields. For a shared provider, look in providers.json and rotations.json.${named}`;
}

export const ERROR_ADVICE: Readonly<Record<QuotedErrorClass, Advice>> = {
  tokenizer: {
    name: 'a tokenizer error',
    isInfrastructure: true,
    firstCheck: ({ reporter }) =>
      `Look for the tokenizer's file in TIKTOKEN_CACHE_DIR of ${reporter}, and compare its image with the one before the last deployment. A node downloads a missing file before it calls a provider.`,
  },
  proxy: {
    name: 'a proxy error',
    isInfrastructure: true,
    firstCheck: ({ caller, isGateway }) =>
      `Check the outbound proxy of ${isGateway ? 'this machine and ' : ''}${caller} (HTTP_PROXY, HTTPS_PROXY, NO_PROXY): its address and its account. Status 407 means that it rejects the login, and 511 that the network demands one.`,
  },
  certificate: {
    name: 'a certificate error',
    isInfrastructure: true,
    firstCheck: ({ caller, target }) =>
      `From ${caller}'s machine, run \`openssl s_client\` against ${target}. Compare the certificate's issuer, names and dates with the CA bundle there (SSL_CERT_FILE).`,
  },
  tls: {
    name: 'a TLS error',
    isInfrastructure: true,
    firstCheck: ({ caller, target }) =>
      `From ${caller}'s machine, run \`openssl s_client\` against ${target}: does that port use TLS, and in which versions?`,
  },
  'name-resolution': {
    name: 'a name resolution error',
    isInfrastructure: true,
    firstCheck: ({ caller, target }) =>
      `Check name resolution (DNS) on ${caller}'s machine: run \`getent hosts\` for ${target}. If other names resolve, check its spelling; if none does, /etc/resolv.conf.`,
  },
  disk: {
    name: 'a disk error',
    isInfrastructure: true,
    firstCheck: ({ reporter }) =>
      `Run \`df -h\` and \`df -i\` on ${reporter}'s machine, and look for a volume that is read-only or has no free space.`,
  },
  memory: {
    name: 'an out-of-memory error',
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
    firstCheck: ({ reporter }) => `Compare the owner and mode of the file in the error with the user that ${reporter} runs as.`,
  },
  software: {
    name: 'a Python exception',
    isInfrastructure: true,
    firstCheck: ({ reporter }) =>
      `Read the traceback in the log of ${reporter}. Then compare its image and packages (\`pip freeze\`) with those before the last deployment.`,
  },
  credentials: {
    name: 'a rejected API key',
    firstCheck: ({ caller, target, reporter, isGateway }) =>
      isGateway
        ? withSetting(
            'Login',
            `Find the rule that makes ${reporter} ask for its own login (such as \`auth_basic\` in nginx), and exempt the API if applications send only their AISBF token.`,
          )
        : `Compare the API key that ${caller} sends to ${target} with a valid key of that account.`,
  },
  'account-locked': {
    name: 'a locked or expired account',
    isInfrastructure: true,
    firstCheck: () => 'On the MySQL server, run `SHOW CREATE USER` for the account, then unlock it or renew its password.',
  },
  login: {
    name: 'a rejected login',
    firstCheck: ({ caller }) =>
      `Compare the username and password in the configuration of ${caller} with the account that the error names.`,
  },
  privilege: {
    name: 'a missing privilege',
    firstCheck: () => "Compare the account's privileges (`SHOW GRANTS` in MySQL, `ACL GETUSER` in Redis) with what the error names.",
  },
  'read-only': {
    name: 'a refused write',
    firstCheck: ({ reporter }) =>
      `Find out why ${reporter} is read-only: does the address point to a replica, or was the server or table made read-only?`,
  },
  lock: {
    name: 'a lock conflict',
    firstCheck: () => 'Run `SHOW ENGINE INNODB STATUS` and `SHOW FULL PROCESSLIST`: which other transaction uses the same rows?',
  },
  'damaged-table': {
    name: 'a damaged table',
    firstCheck: () => 'Run `CHECK TABLE` for the table in the error, and read the MySQL error log.',
  },
  schema: {
    name: 'a schema error',
    firstCheck: () =>
      "Compare the table (`SHOW CREATE TABLE`) with what the error names, and look for a failed migration in the nodes' startup logs.",
  },
  constraint: {
    name: 'a violated constraint',
    firstCheck: () => 'Run `SHOW CREATE TABLE`, and look at the key or constraint that the error names, and at AUTO_INCREMENT.',
  },
  'column-value': {
    name: 'a rejected value',
    firstCheck: () => 'Run `SHOW CREATE TABLE`, and compare the type, size and character set of the column with the rejected value.',
  },
  interrupted: {
    name: 'an aborted statement',
    firstCheck: () =>
      'Find what ends statements in MySQL: a time limit (`max_statement_time`, `max_execution_time`), or a tool that sends KILL.',
  },
  trigger: {
    name: 'a trigger error',
    firstCheck: () => 'Run `SHOW TRIGGERS`: a trigger or stored routine raises this error.',
  },
  restarting: {
    name: 'a restart',
    firstCheck: ({ reporter }) =>
      `Check the log of ${reporter} to see why it stopped or is reloading its data, and run again when it is ready.`,
  },
  replication: {
    name: 'a replication error',
    firstCheck: () => 'Run `redis-cli INFO replication`: which link between primary and replicas is down?',
  },
  'redis-cluster': {
    name: 'a Redis Cluster error',
    firstCheck: () => 'Run `redis-cli CLUSTER INFO`. AISBF needs a Redis without cluster mode.',
  },
  'busy-script': {
    name: 'a busy Redis',
    firstCheck: () =>
      'Find the script or function that blocks Redis in its log. `SCRIPT KILL` or `FUNCTION KILL` ends one that has not written.',
  },
  'key-type': {
    name: 'a key of another type',
    firstCheck: () => 'Find the other application that writes keys under the same prefix (`redis-cli MONITOR`).',
  },
  quota: {
    name: 'a used-up quota',
    firstCheck: ({ reporter }) => `Compare the quoted error with the plan, billing and limits of the account at ${reporter}.`,
  },
  'too-large': {
    name: 'a size limit',
    isAboutRequest: true,
    firstCheck: ({ reporter, isProvider }) =>
      `Compare the size of the request with the limit of ${reporter} that the error names.${isProvider ? ` ${NODES_SHAPE_REQUEST}` : ''}`,
  },
  'content-policy': {
    name: 'a content filter',
    isAboutRequest: true,
    firstCheck: ({ reporter }) => `Compare the prompt with the content filter of the account at ${reporter}.`,
  },
  model: {
    name: 'an unknown model',
    firstCheck: ({ reporter }) => `List the models of ${reporter}, and compare them with the requested one.`,
  },
  forbidden: {
    name: 'a denial',
    firstCheck: ({ reporter }) =>
      `Find the rule or permission by which ${reporter} denies the request: it may be based on account, address, region, path or content.`,
  },
  'bad-request': {
    name: 'a rejected request',
    isAboutRequest: true,
    firstCheck: ({ reporter, param, isGateway, unsentField }) =>
      unsentField !== undefined
        ? `The error names ${unsentField}, which the request does not contain. Look for a setting that adds it in providers.json and rotations.json. If the provider requires it, have the application send it.`
        : `Compare ${param === undefined ? 'the request' : `the parameter ${param}`} with what the quoted error requires. ${isGateway ? `If the same request used to work, look for a new rule or filter at ${reporter}.` : NODES_SHAPE_REQUEST}`,
  },
  'not-found': {
    name: 'an unknown path',
    isAboutRequest: true,
    firstCheck: ({ reporter }) => `Compare the path of the request with the paths that ${reporter} serves.`,
  },
  protocol: {
    name: 'a protocol error',
    isAboutRequest: true,
    firstCheck: ({ reporter }) => `Compare the method, host, HTTP version and headers of the request with what ${reporter} accepts.`,
  },
  redirect: {
    name: 'a redirect',
    isAboutRequest: true,
    firstCheck: ({ reporter }) =>
      `Check where ${reporter} redirects to (\`curl -i\`). If it is a sign-on, exempt the path from it; if not, compare it with the configured address.`,
  },
  'server-error': {
    name: 'a server error',
    firstCheck: ({ reporter }) => `Look for the quoted error in the log or on the status page of ${reporter}.`,
  },
  'rate-limit': {
    name: 'a rate limit',
    firstCheck: ({ reporter }) => `Compare the rate of requests with the limit of ${reporter}, which may count by key or by address.`,
  },
  'no-connection': {
    name: 'a connection error',
    firstCheck: ({ caller, target }) => `From ${caller}'s machine, connect to ${target} with \`curl -v\`.`,
    likely: ({ caller }) => [
      { cause: 'Nothing listens at that address', check: 'check whether the same connection fails from any other machine' },
      { cause: 'Host or port is wrong', check: `compare the configuration of ${caller} with an address that works` },
      { cause: 'A firewall or route blocks the connection', check: 'check whether it succeeds from a machine in another network' },
    ],
  },
  'broken-connection': {
    name: 'a broken connection',
    firstCheck: ({ caller, target }) =>
      `From ${caller}'s machine, send a request to ${target}. Look for restarts there, and for a proxy or firewall in between that ends connections.`,
  },
  timeout: {
    name: 'a timeout',
    firstCheck: ({ caller, target }) =>
      `From ${caller}'s machine, time a request to ${target} with \`curl -v\`. If it cannot connect, suspect a firewall; if the response is slow, suspect the server.`,
  },
};
