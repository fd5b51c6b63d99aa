import type { Cluster } from '../../cluster-file/cluster.js';
import { readYaml } from '../../cluster-file/yaml-source.js';
import type { Spec } from '../../model/spec.js';
import { combinationsOf, MAX_SPECS } from './expand-each.js';
import { Field } from './field.js';
import { type Defaults, readDefaults, readSpec } from './read-spec.js';
import { specFileSchema } from './spec-schema.js';
import { SpecSource } from './spec-source.js';
import { isMap } from './variables.js';

/** Collects the specs of all files of one cluster, and checks what no single spec can: unique names and the limits. */
export class SpecCollector {
  readonly sources: SpecSource[] = [];
  private readonly byName = new Map<string, Spec>();
  private count = 0;

  constructor(private readonly cluster: Cluster) {}

  get specs(): readonly Spec[] {
    return [...this.byName.values()];
  }

  /** @param file the path relative to the working directory, with forward slashes */
  addFile(file: string, text: string): void {
    const source = new SpecSource(file, readYaml(text));
    this.sources.push(source);
    if (source.yaml.broken) return;
    const root = new Field(source, [], withoutAnchorKeys(source.yaml.value));
    const list = specListOf(root);
    if (list === undefined) return;
    const defaults = readDefaults(root.get('defaults'));
    // An item that has only `x-` keys holds anchors for the others.
    const specs = list.items.filter(({ keys }) => keys.length === 0 || !keys.every(isAnchorKey));
    if (specs.length === 0) list.fail(NO_SPECS);
    for (const spec of specs) this.add(spec, defaults);
  }

  add(written: Field, defaults: Defaults): void {
    const template = new Field(
      written.source,
      written.path,
      withoutKeys(written.value, (key) => isAnchorKey(key) || key === 'each'),
    );
    const names = new Set<string>();
    for (const bindings of combinationsOf(written.get('each'))) {
      this.count += 1;
      if (this.count === MAX_SPECS + 1) written.fail(`the specs exceed the limit of ${MAX_SPECS}, with each written out`);
      if (this.count > MAX_SPECS) return;
      const spec = readSpec(template.filledWith(bindings), defaults, this.cluster, [...bindings.keys()]);
      if (spec === undefined) continue;
      const first = this.byName.get(spec.name);
      if (first === undefined) this.byName.set(spec.name, spec);
      else if (names.has(spec.name)) {
        const variables = [...bindings.keys()].map((name) => `{{${name}}}`).join(', ');
        written.get('name').fail(`each makes several specs of one name: use ${variables} in it, and list no value twice`);
      } else written.get('name').fail(`the spec at ${first.file}:${first.at.line} has the same name`);
      names.add(spec.name);
    }
  }
}

const NO_SPECS = 'the file holds no spec: add one, or remove the file';

const isAnchorKey = (key: string): boolean => key.startsWith('x-');

const withoutKeys = (value: unknown, isDropped: (key: string) => boolean): unknown =>
  isMap(value) ? Object.fromEntries(Object.entries(value).filter(([key]) => !isDropped(key))) : value;

const withoutAnchorKeys = (value: unknown): unknown => withoutKeys(value, isAnchorKey);

/** A file is a list of specs, or a map with that list under `specs`. */
function specListOf(root: Field): Field | undefined {
  if (Array.isArray(root.value)) return root;
  if (root.value === null || root.value === undefined) return root.fail(NO_SPECS);
  if (root.get('name').exists && !root.get('specs').exists) return root.fail('a spec file is a list: begin each spec with "- name:"');
  if (root.keys.length > 2 && !root.get('specs').exists && !root.get('defaults').exists) {
    return root.fail('not a spec file: it must be a list of specs, or have the key specs. Move it, or exclude it with "!PATH" under specs');
  }
  const written = root.readValidKeys(specFileSchema);
  if (written === undefined) return undefined;
  if (written.specs !== undefined) return root.get('specs');
  return root.keys.every((key) => key === 'defaults') ? root.fail(NO_SPECS) : undefined;
}
