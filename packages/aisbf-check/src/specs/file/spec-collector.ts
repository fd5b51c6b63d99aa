import type { Cluster } from '../../cluster-file/cluster.js';
import { readYaml } from '../../cluster-file/yaml-source.js';
import type { Spec } from '../../model/spec.js';
import { checksByShortForm } from '../short-forms.js';
import { warnOfCutTexts } from './as-typed.js';
import { hasOnlyComments, specOfCommentedFile } from './commented-file.js';
import type { DroppedFieldsOfSpec } from './dropped-fields.js';
import { combinationsOf } from './expand-each.js';
import { Field } from './field.js';
import { type Defaults, readDefaults, warnOfUnusedDefaults } from './read-defaults.js';
import { readSpec } from './read-spec.js';
import { SpecLimits } from './spec-limits.js';
import { specFileSchema } from './spec-schema.js';
import { SpecSource } from './spec-source.js';

/** Reading a parameterized spec stops after this many errors, because one mistake is usually repeated in every spec that it generates. */
const MAX_ERRORS_OF_ONE_ITEM = 100;

const NO_SPECS = 'the file holds no spec; add one, or remove the file';

/** Keys that begin with `x-` are ignored, so that users can define YAML anchors below them. */
const isAnchorKey = (key: string): boolean => key.startsWith('x-');

export class SpecCollector {
  readonly sources: SpecSource[] = [];
  readonly droppedFields: DroppedFieldsOfSpec[] = [];
  private readonly byName = new Map<string, Spec>();
  private readonly limits: SpecLimits;

  constructor(private readonly cluster: Cluster) {
    this.limits = new SpecLimits(cluster);
  }

  get specs(): readonly Spec[] {
    return [...this.byName.values()];
  }

  addFile(file: string, text: string, cwd: string): void {
    const source = new SpecSource({ file, yaml: readYaml(text), cwd });
    this.sources.push(source);
    if (source.yaml.broken) return;
    const root = new Field(source, [], source.yaml.value).without(isAnchorKey);
    if (hasOnlyComments(text)) {
      this.register(specOfCommentedFile(source), root, []);
      return;
    }
    const list = specListOf(root);
    if (list === undefined) return;
    const defaults = readDefaults(root.get('defaults'));
    // An item that has only `x-` keys holds YAML anchors for the others.
    const specs = list.items.filter(({ keys }) => keys.length === 0 || !keys.every(isAnchorKey));
    if (specs.length === 0) list.fail(NO_SPECS);
    const earlierCount = this.byName.size;
    for (const spec of specs) this.add(spec, defaults);
    if (defaults.field.exists) warnOfUnusedDefaults(defaults, this.specs.slice(earlierCount));
  }

  add(written: Field, defaults: Defaults): void {
    if (this.limits.exceeded !== undefined) return;
    const template = written.without((key) => isAnchorKey(key) || key === 'each');
    const combinations = combinationsOf(written.get('each'));
    warnOfCutTexts(written.get('each'));
    const errorsBefore = written.source.errors.length;
    for (const bindings of combinations) {
      this.limits.countWritten(template.value, bindings);
      if (this.limits.exceeded !== undefined) break;
      const spec = readSpec(template.filledWith(bindings), defaults, this.cluster, [...bindings.keys()]);
      if (spec !== undefined) this.register(spec, written.get('name'), [...bindings.keys()]);
      if (written.source.errors.length - errorsBefore > MAX_ERRORS_OF_ONE_ITEM) break;
    }
    if (this.limits.exceeded !== undefined) written.fail(this.limits.exceeded);
  }

  private register(spec: Spec, nameField: Field, eachNames: readonly string[]): void {
    this.limits.countLoaded(spec);
    const { source } = nameField;
    for (const dropped of source.droppedFields.splice(0)) this.droppedFields.push({ ...dropped, source, spec: spec.name });
    // Reports show the items of `routes` and `consistency` in the cluster file like specs, so their names are taken too.
    if (checksByShortForm(this.cluster).has(spec.name)) {
      nameField.fail(`${spec.name} of the cluster file has the same name`);
      return;
    }
    const existing = this.byName.get(spec.name);
    if (existing === undefined) {
      this.byName.set(spec.name, spec);
      return;
    }
    const isFromSameItem = existing.file === spec.file && existing.at.line === spec.at.line;
    if (eachNames.length > 0 && isFromSameItem) {
      const variables = eachNames.map((variable) => `{{${variable}}}`).join(', ');
      nameField.fail(`each makes several specs of one name; use ${variables} in it, and list no value twice`);
    } else nameField.fail(`the spec at ${existing.file}:${existing.at.line} has the same name`);
  }
}

/** A file is a list of specs, or a map with that list under `specs`. */
function specListOf(root: Field): Field | undefined {
  if (Array.isArray(root.value)) return root;
  if (root.value === null || root.value === undefined) return root.fail(NO_SPECS);
  if (root.get('name').exists && !root.get('specs').exists) return root.fail('a spec file is a list; begin each spec with "- name:"');
  const hasKnownKey = root.get('specs').exists || root.get('defaults').exists;
  // A single unknown key may be a misspelt `specs`, which the schema reports below.
  if (!hasKnownKey && root.keys.length !== 1) {
    return root.fail('not a spec file; it must be a list of specs, or have the key specs. Move it, or exclude it with "!PATH" under specs');
  }
  const written = root.readValidKeys(specFileSchema);
  if (written === undefined) return undefined;
  if (written.specs !== undefined) return root.get('specs');
  // Any key besides `defaults` has already been reported as an error.
  return root.keys.every((key) => key === 'defaults') ? root.fail(NO_SPECS) : undefined;
}
