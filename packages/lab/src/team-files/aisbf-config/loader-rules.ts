/** The steps that AISBF's loader takes around its models. `tests/sweeps/config-files` holds them to each release. */
import { isPlainObject, omitBy, pick } from 'es-toolkit';
import { type FieldPath, type FieldProblem, isTruthy, validate } from './pydantic.js';
import type { FieldSchema, ReleaseModels } from './release-models.js';

export const FILE_NAMES = ['providers.json', 'rotations.json', 'aisbf.json', 'autoselect.json'] as const;
export type FileName = (typeof FILE_NAMES)[number];

export type Fields = Readonly<Record<string, unknown>>;

/** The parsed files of one folder. */
export type WrittenFiles = Readonly<Partial<Record<FileName, Fields>>>;

export const fieldsOf = (value: unknown): Fields => (isPlainObject(value) ? value : {});
export const itemsOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

const model = (name: string): FieldSchema => ({ $ref: name });
const dictionaryOf = (additionalProperties: FieldSchema): FieldSchema => ({ type: 'object', additionalProperties });
const NOTICE_KEYS = ['notifyerrors', 'notify_on_failover'];

/** Each file has the fields that the loader reads of it. */
export const FILE_SCHEMAS: Readonly<Record<FileName, FieldSchema>> = {
  'providers.json': {
    type: 'object',
    properties: { providers: dictionaryOf(model('ProviderConfig')), condensation: model('CondensationConfig') },
    required: ['providers'],
  },
  'rotations.json': {
    type: 'object',
    properties: { rotations: dictionaryOf(model('RotationConfig')), ...Object.fromEntries(NOTICE_KEYS.map((key) => [key, {}])) },
    required: ['rotations'],
  },
  'aisbf.json': model('AISBFConfig'),
  'autoselect.json': dictionaryOf(model('AutoselectConfig')),
};

type Check = (value: unknown, schema: FieldSchema, ...path: FieldPath) => readonly FieldProblem[];

const TEXT: FieldSchema = { type: 'string' };
const MEMBER: FieldSchema = {
  type: 'object',
  properties: { provider_id: { anyOf: [TEXT, { type: 'number' }, { type: 'null' }] } },
  required: ['provider_id'],
};

function rotationProblems(file: Fields, check: Check): readonly FieldProblem[] {
  const rotations = Object.entries(fieldsOf(file['rotations'])).map(([id, rotation]) => [id, fieldsOf(rotation)] as const);
  const inherited = NOTICE_KEYS.filter((key) => key in file && rotations.some(([, rotation]) => !(key in rotation)));
  return [
    ...check(file, FILE_SCHEMAS['rotations.json']),
    ...inherited.flatMap((key) => check(file[key], { type: 'boolean' }, key)),
    ...rotations.flatMap(([id, { providers }]) =>
      itemsOf(providers).flatMap((member, index) => check(member, MEMBER, 'rotations', id, 'providers', index)),
    ),
  ];
}

/** The loader drops such a choice before it validates the autoselect. */
export function isBlankChoice(choice: unknown): boolean {
  const { model_id: id = '' } = fieldsOf(choice);
  return isPlainObject(choice) && typeof id === 'string' && id.trim() === '';
}

function autoselectProblems(file: Fields, check: Check): readonly FieldProblem[] {
  if (!isTruthy(file)) return [{ path: [], cause: 'expected at least one autoselect' }];
  return check(file, FILE_SCHEMAS['autoselect.json']).filter(({ path: [id = '', key, index] }) => {
    const choices = fieldsOf(file[id])['available_models'];
    if (key !== 'available_models') return true;
    // The loader iterates over the value, and an empty text or object has no items.
    if (index === undefined) return !(choices === '' || (isPlainObject(choices) && !isTruthy(choices)));
    return !isBlankChoice(itemsOf(choices)[Number(index)]);
  });
}

function settingsProblems(file: Fields, check: Check, files: WrittenFiles): readonly FieldProblem[] {
  const limits = file['client_rate_limiting'];
  const withoutEmptyLimits =
    isTruthy(limits) && isPlainObject(limits) && omitBy(limits, (value, key) => key !== 'enabled' && !isTruthy(value));
  return [
    ...check({ ...file, ...(withoutEmptyLimits && { client_rate_limiting: withoutEmptyLimits }) }, FILE_SCHEMAS['aisbf.json']),
    ...('tor' in file ? check(file['tor'], model('TorConfig'), 'tor') : []),
    ...cacheProblems(files, check),
  ];
}

/** The loader opens the cache if any autoselect has a choice. */
export function cacheProblems(files: WrittenFiles, check: Check): readonly FieldProblem[] {
  const choices = Object.values(files['autoselect.json'] ?? {}).flatMap((autoselect) => itemsOf(fieldsOf(autoselect)['available_models']));
  if (choices.every(isBlankChoice)) return [];
  const cache = fieldsOf(files['aisbf.json']?.['cache']);
  const usesSqlite = /^sqlite$/i.test(String(cache['type'] ?? 'sqlite'));
  const read = pick(cache, usesSqlite ? ['type', 'sqlite_path'] : ['type']);
  return check(read, dictionaryOf(TEXT), 'cache');
}

export const checkWith =
  (models: ReleaseModels): Check =>
  (value, schema, ...path) =>
    validate(value, schema, models, path);

const RULES: Readonly<Record<FileName, (file: Fields, check: Check, files: WrittenFiles) => readonly FieldProblem[]>> = {
  'providers.json': (file, check) => check(file, FILE_SCHEMAS['providers.json']),
  'rotations.json': rotationProblems,
  'aisbf.json': settingsProblems,
  'autoselect.json': autoselectProblems,
};

/** Lists what keeps a release with these models from loading the file. */
export function problemsIn(name: FileName, files: WrittenFiles, models: ReleaseModels): readonly FieldProblem[] {
  const file = files[name];
  return file === undefined ? [] : RULES[name](file, checkWith(models), files);
}
