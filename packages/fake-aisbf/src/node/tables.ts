/**
 * The AISBF tables that the fake uses. Names, columns and order come from `information_schema` of a real 0.99.87 node.
 * Both the MySQL schema and the SQLite fallback are generated from this data, so that they cannot drift apart.
 */

/** A column type that is independent of the database. `id` is the auto-increment primary key; `money`, `cost` and `fee` are decimals. */
type Kind = 'id' | 'int' | 'flag' | 'double' | 'money' | 'cost' | 'fee' | 'time' | 'text' | 'long-text' | `varchar(${number})`;

export interface Column {
  readonly name: string;
  readonly kind: Kind;
  readonly notNull?: boolean;
  /** `now` stands for the current time. */
  readonly default?: number | string | 'now' | undefined;
}

export interface Table {
  readonly name: string;
  readonly columns: readonly Column[];
  readonly unique?: readonly (readonly string[])[];
  /** The foreign keys, from column to table. Only MySQL enforces them. */
  readonly references?: Readonly<Record<string, string>>;
}

const id: Column = { name: 'id', kind: 'id' };
const timeDefaultingToNow = (name: string): Column => ({ name, kind: 'time', default: 'now' });
const time = (name: string): Column => ({ name, kind: 'time' });
const varchar = (name: string): Column => ({ name, kind: 'varchar(255)', notNull: false });
const requiredVarchar = (name: string): Column => ({ name, kind: 'varchar(255)', notNull: true });
const int = (name: string, defaultValue?: number): Column => ({ name, kind: 'int', default: defaultValue });
const requiredInt = (name: string): Column => ({ name, kind: 'int', notNull: true });
const flag = (name: string, defaultValue: 0 | 1): Column => ({ name, kind: 'flag', default: defaultValue });

const users: Table = {
  name: 'users',
  columns: [
    id,
    requiredVarchar('username'),
    varchar('email'),
    varchar('display_name'),
    requiredVarchar('password_hash'),
    { name: 'role', kind: 'varchar(50)', default: 'user' },
    varchar('created_by'),
    timeDefaultingToNow('created_at'),
    time('last_login'),
    flag('is_active', 1),
    flag('email_verified', 0),
    varchar('verification_token'),
    time('verification_token_expires'),
    time('last_verification_email_sent'),
    int('tier_id', 1),
    time('subscription_expires'),
    { name: 'stripe_customer_id', kind: 'varchar(100)' },
    varchar('reset_password_token'),
    time('reset_password_token_expires'),
    { name: 'profile_pic', kind: 'long-text' },
    flag('can_publish_market', 1),
  ],
  unique: [['username'], ['email']],
};

const accountTiers: Table = {
  name: 'account_tiers',
  columns: [
    id,
    requiredVarchar('name'),
    { name: 'description', kind: 'text' },
    { name: 'price_monthly', kind: 'money', default: 0 },
    { name: 'price_yearly', kind: 'money', default: 0 },
    flag('is_default', 0),
    flag('is_active', 1),
    int('max_requests_per_day', -1),
    int('max_requests_per_month', -1),
    int('max_providers', -1),
    int('max_rotations', -1),
    int('max_autoselections', -1),
    int('max_rotation_models', -1),
    int('max_autoselection_models', -1),
    flag('is_visible', 1),
    timeDefaultingToNow('created_at'),
    timeDefaultingToNow('updated_at'),
    { name: 'market_fee_percentage', kind: 'fee', default: 10 },
  ],
  unique: [['name']],
};

const userApiTokens: Table = {
  name: 'user_api_tokens',
  columns: [
    id,
    requiredInt('user_id'),
    requiredVarchar('token'),
    { name: 'description', kind: 'text' },
    { name: 'scope', kind: 'varchar(10)', default: 'api' },
    timeDefaultingToNow('created_at'),
    time('last_used'),
    flag('is_active', 1),
  ],
  unique: [['token']],
  references: { user_id: 'users' },
};

/** Defines user_providers, user_rotations or user_autoselects. These tables differ only in the name of the `key` column. */
const userConfig = (table: string, key: string): Table => ({
  name: table,
  columns: [
    id,
    requiredInt('user_id'),
    requiredVarchar(key),
    { name: 'config', kind: 'text', notNull: true },
    timeDefaultingToNow('created_at'),
    timeDefaultingToNow('updated_at'),
  ],
  unique: [['user_id', key]],
  references: { user_id: 'users' },
});

const usage: readonly Table[] = [
  {
    name: 'token_usage',
    columns: [
      id,
      int('user_id'),
      requiredVarchar('provider_id'),
      requiredVarchar('model_name'),
      requiredInt('tokens_used'),
      int('prompt_tokens'),
      int('completion_tokens'),
      { name: 'actual_cost', kind: 'cost' },
      flag('success', 1),
      int('latency_ms'),
      varchar('error_type'),
      int('token_id'),
      varchar('rotation_id'),
      varchar('autoselect_id'),
      { name: 'analytics_kind', kind: 'varchar(32)', default: 'execution' },
      timeDefaultingToNow('timestamp'),
    ],
  },
  {
    name: 'user_token_usage',
    columns: [
      id,
      requiredInt('user_id'),
      int('token_id'),
      requiredVarchar('provider_id'),
      requiredVarchar('model_name'),
      requiredInt('tokens_used'),
      timeDefaultingToNow('timestamp'),
    ],
    references: { user_id: 'users', token_id: 'user_api_tokens' },
  },
];

const providerStates: readonly Table[] = [
  {
    name: 'provider_manual_disabled',
    columns: [id, int('user_id'), requiredVarchar('provider_id'), timeDefaultingToNow('updated_at')],
    unique: [['user_id', 'provider_id']],
  },
  {
    name: 'provider_disabled_state',
    columns: [
      id,
      int('user_id'),
      requiredVarchar('provider_id'),
      { name: 'disabled_until', kind: 'double' },
      varchar('disable_reason'),
      timeDefaultingToNow('updated_at'),
    ],
    unique: [['user_id', 'provider_id']],
  },
];

const housekeeping: readonly Table[] = [
  {
    name: 'dashboard_events',
    columns: [
      id,
      { name: 'event_type', kind: 'varchar(64)', notNull: true },
      varchar('path'),
      int('user_id'),
      varchar('username'),
      varchar('session_id'),
      { name: 'ip_address', kind: 'varchar(64)' },
      { name: 'country_code', kind: 'varchar(16)' },
      { name: 'method', kind: 'varchar(16)' },
      int('status_code'),
      varchar('provider_id'),
      varchar('rotation_id'),
      varchar('autoselect_id'),
      int('listing_id'),
      int('target_user_id'),
      { name: 'metadata', kind: 'text' },
      timeDefaultingToNow('created_at'),
    ],
  },
  {
    name: 'admin_settings',
    columns: [id, requiredVarchar('setting_key'), { name: 'setting_value', kind: 'text' }, timeDefaultingToNow('updated_at')],
    unique: [['setting_key']],
  },
  {
    name: 'user_subscriptions',
    columns: [
      id,
      requiredInt('user_id'),
      requiredInt('tier_id'),
      { name: 'status', kind: 'varchar(50)', default: 'active' },
      timeDefaultingToNow('start_date'),
      time('end_date'),
      time('next_billing_date'),
      time('trial_end_date'),
      int('payment_method_id'),
      flag('auto_renew', 1),
      timeDefaultingToNow('created_at'),
      timeDefaultingToNow('updated_at'),
    ],
    unique: [['user_id', 'tier_id']],
    references: { user_id: 'users', tier_id: 'account_tiers' },
  },
];

/** The tables that real AISBF creates. Each comes after the tables that it references. */
export const releasedTables: readonly Table[] = [
  users,
  accountTiers,
  userApiTokens,
  userConfig('user_providers', 'provider_id'),
  userConfig('user_rotations', 'rotation_id'),
  userConfig('user_autoselects', 'autoselect_id'),
  ...usage,
  ...providerStates,
  ...housekeeping,
];

/** The tables that AISBF's debugging guide (the playbook) describes. No release has its `users.tier` and its table `providers`. */
export const playbookTables: readonly Table[] = [
  ...releasedTables.map((table) =>
    table.name === 'users' ? { ...table, columns: [...table.columns, { ...varchar('tier'), default: 'free' }] } : table,
  ),
  {
    name: 'providers',
    columns: [id, requiredVarchar('name'), { name: 'type', kind: 'varchar(50)', notNull: true }, flag('enabled', 1)],
    unique: [['name']],
  },
];
