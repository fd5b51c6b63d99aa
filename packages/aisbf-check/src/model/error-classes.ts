/** The parts of an error that its protocol defines. */
export interface ErrorFields {
  readonly text: string;
  readonly store?: 'mysql' | 'redis' | undefined;
  readonly errorNumber?: number | undefined;
  readonly sqlState?: string | undefined;
  /** The HTTP status that a provider or gateway chose. A node wraps every error in a 500, which says nothing. */
  readonly status?: number | undefined;
  /** `code` and `type` of an OpenAI error object. */
  readonly codes?: readonly string[];
  /** `param` of an OpenAI error object. */
  readonly param?: string | undefined;
}

interface Signs {
  readonly mysql?: readonly number[];
  /** The first 2 characters of an SQLSTATE are its class. */
  readonly sqlState?: readonly string[];
  readonly redis?: readonly string[];
  readonly http?: readonly number[];
  readonly openAi?: readonly string[];
  /** For errors without a code: operating systems and libraries have none, and some provider types pass on only the message. */
  readonly words?: RegExp;
}

/** If the words of several classes match, the first wins. Numbers that MySQL and MariaDB use for different errors are left out. */
const CLASSES = {
  tokenizer: { words: /tiktoken/ },
  proxy: { http: [407], words: /proxy authentication|ProxyError|(connect to|through|via) (the )?proxy|tunnel connection failed/i },
  certificate: { words: /certificate[_ ](verify|has expired|is not)|self.signed cert|unknown ca\b|hostname mismatch/i },
  tls: { words: /\[SSL[:\]]|SSLError|wrong.version.number|handshake (fail|error)|tlsv1 alert/i },
  'name-resolution': {
    words:
      /name resolution|name or service not known|nodename nor servname|getaddrinfo|no address associated|no such host|(not|unable to) resolve|unknown \w+ server host/i,
  },
  disk: {
    mysql: [1021, 1114, 3019, 3675],
    redis: ['MISCONF'],
    http: [507],
    words: /no space left|disk (is )?full|disk quota|read-only file system|disk i\/o error|Got error 28\b/i,
  },
  memory: {
    mysql: [1037, 1038, 1041, 1206, 3015],
    redis: ['OOM'],
    words: /out of memory|cannot allocate memory|MemoryError|\bOOM\b|requires more system memory/i,
  },
  'process-limit': { mysql: [1135], words: /too many open files|can't start new thread|cannot assign requested address/i },
  'connection-limit': {
    mysql: [1040, 1203],
    words: /too many connections|max number of clients|max_(user_)?connections|pool (is )?exhausted|PoolTimeout/i,
  },
  'file-permission': { words: /\[Errno 13\]/ },
  software: { words: /no module named|cannot import name|unexpected keyword argument|required positional argument|' is not defined/i },

  login: {
    mysql: [1045, 1698],
    sqlState: ['28'],
    redis: ['NOAUTH', 'WRONGPASS'],
    words: /access denied for user|invalid username-password/i,
  },
  privilege: { mysql: [1044, 1142, 1143, 1227, 1370], redis: ['NOPERM'] },
  'read-only': { mysql: [1036, 1836, 1874, 3989], redis: ['READONLY'], words: /--(super-)?read-only option/ },
  lock: { mysql: [1205, 1213, 3572], sqlState: ['40'] },
  'damaged-table': { mysql: [1033, 1034, 1035, 1194, 1195, 1712, 1877] },
  schema: { mysql: [1051, 1054, 1109, 1136, 1146, 1364] },
  constraint: { mysql: [1048, 1062, 1451, 1452, 3819], sqlState: ['23'] },
  'column-value': { mysql: [1264, 1265, 1366, 1406, 1467], sqlState: ['22'] },
  interrupted: { mysql: [1317, 1927, 1969, 3024, 3169], sqlState: ['70'] },
  trigger: { mysql: [1644], sqlState: ['45'] },
  restarting: { mysql: [1053], redis: ['LOADING'] },
  replication: { redis: ['MASTERDOWN', 'NOREPLICAS'] },
  'redis-cluster': { redis: ['CLUSTERDOWN', 'CROSSSLOT', 'MOVED', 'ASK', 'TRYAGAIN'] },
  'busy-script': { redis: ['BUSY'] },
  'key-type': { redis: ['WRONGTYPE'] },

  quota: {
    http: [402],
    openAi: ['insufficient_quota', 'billing_hard_limit_reached', 'billing_not_active'],
    words: /insufficient[_ ](quota|balance|credits?|funds)|exceeded your current quota|credit balance/i,
  },
  'too-large': {
    mysql: [1153],
    http: [413, 414, 431],
    openAi: ['context_length_exceeded', 'string_above_max_length'],
    words: /maximum context length|exceeds the (available )?context|prompt is too long|header or cookie too large/i,
  },
  'content-policy': { openAi: ['content_filter', 'content_policy_violation'], words: /content (management )?policy|safety system/i },
  model: {
    openAi: ['model_not_found'],
    words: /model_not_found|model\b.{0,80}\b(not found|does not exist|decommissioned|deprecated|retired)/i,
  },
  credentials: {
    http: [401, 511],
    openAi: ['invalid_api_key', 'authentication_error'],
    words: /(invalid|incorrect|expired)[_ ](x-)?api[_ -]key|API key (required|not valid)/i,
  },
  forbidden: {
    http: [403, 451],
    openAi: ['unsupported_country_region_territory', 'account_deactivated', 'permission_error'],
    words: /unsupported_country|location is not supported|(account|organization).{0,20}(deactivated|suspended|disabled)/i,
  },
  'rate-limit': { http: [429], openAi: ['rate_limit_exceeded'], words: /rate.limit (reached|exceeded)|too many requests/i },
  'bad-request': {
    http: [400, 422],
    openAi: [
      'unsupported_parameter',
      'unsupported_value',
      'unknown_parameter',
      'missing_required_parameter',
      'invalid_value',
      'invalid_type',
    ],
  },
  'not-found': { http: [404, 410] },
  protocol: { http: [405, 406, 411, 415, 417, 421, 426, 501, 505] },
  redirect: { http: [301, 302, 303, 307, 308] },
  'server-error': { http: [500, 502, 503, 529] },

  'no-connection': { words: /connection refused|all connection attempts failed|no route to host|network is unreachable/i },
  'broken-connection': { words: /connection reset|server disconnected|peer closed connection|broken pipe/i },
  timeout: { http: [408, 504, 524], words: /timed out|(Connect|Read)Timeout/i },
} as const satisfies Readonly<Record<string, Signs>>;

export type QuotedErrorClass = keyof typeof CLASSES;

const IDS = Object.keys(CLASSES).filter((id): id is QuotedErrorClass => id in CLASSES);

/** The words of the other classes are about HTTP calls, and match the message of a store only by accident. */
const STORE_CLASSES: readonly QuotedErrorClass[] = ['disk', 'memory', 'process-limit', 'connection-limit', 'login', 'read-only'];

const classWith = (matches: (signs: Signs) => boolean | undefined, ids: readonly QuotedErrorClass[] = IDS): QuotedErrorClass | undefined =>
  ids.find((id) => matches(CLASSES[id]));

function classOfStoreError({ text, errorNumber = 0, sqlState = '' }: ErrorFields): QuotedErrorClass | undefined {
  const [prefix = ''] = text.split(' ', 1);
  return (
    classWith(({ mysql, redis }) => mysql?.includes(errorNumber) || redis?.includes(prefix)) ??
    classWith(({ words }) => words?.test(text), STORE_CLASSES) ??
    classWith((signs) => signs.sqlState?.includes(sqlState.slice(0, 2)))
  );
}

/** The most specific sign decides: a code, then the message, then a status, which many causes share. */
export function classifyError(error: ErrorFields): QuotedErrorClass | undefined {
  if (error.store !== undefined) return classOfStoreError(error);
  const { text, status = 0, codes = [], param } = error;
  return (
    classWith(({ openAi }) => openAi?.some((code) => codes.includes(code))) ??
    classWith(({ words }) => words?.test(text)) ??
    classWith(({ http }) => http?.includes(status)) ??
    (param === undefined ? undefined : 'bad-request')
  );
}
