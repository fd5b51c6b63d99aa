import { ts } from './compiler.js';
import { isAnything, isForeign, isNever, isOfOneKind, isParameter, isReference, isUnknown, membersOf, propertiesOf } from './type-kinds.js';

/** `read`: users get such a value from us. `filled`: they make one for us. */
type Way = 'read' | 'filled';

const opposite = (way: Way): Way => (way === 'read' ? 'filled' : 'read');

/** What users get from us and hand back, and never write themselves: a new field is no work for them. */
const HANDED_BACK =
  /^(Assessment|CheckContext|Cluster|CommandKit|Contract|Document|Fault|Finding|Io|JudgedCell|Lab|LabNode|LabSpec|Observation|Responses|RunRecord|RunView|Secret|Seen|Site|Style)(_\d+)?$/;

/**
 * Finds where a type of today does not do for a program that was written against the released one. More is no difference: a new field of a
 * result, a new option, a new value of a list.
 */
export class TypeComparison {
  readonly #checker: ts.TypeChecker;
  /** By released type, type of today and way. Types refer to themselves: a pair that is being compared is taken for equal. */
  readonly #found = new Map<ts.Type, Map<ts.Type, Partial<Record<Way, readonly string[]>>>>();

  constructor(checker: ts.TypeChecker) {
    this.#checker = checker;
  }

  /** @returns what is gone or narrower, each with the path to it */
  compare(released: ts.Type, today: ts.Type, way: Way, path: string): readonly string[] {
    if (released === today) return [];
    const others = this.#found.get(released) ?? new Map<ts.Type, Partial<Record<Way, readonly string[]>>>();
    this.#found.set(released, others);
    const known = others.get(today) ?? {};
    others.set(today, known);
    known[way] ??= this.#compareAnew(released, today, way, path, () => {
      known[way] = [];
    });
    return known[way];
  }

  #compareAnew(released: ts.Type, today: ts.Type, way: Way, path: string, begin: () => void): readonly string[] {
    begin();
    if (isParameter(released) || isParameter(today)) return this.#compareParameters(released, today, way, path);
    if (isAnything(released) || isAnything(today)) return this.#compareAnything(released, today, way, path);
    return [...this.#comparePlain(released, today, way, path), ...this.#compareObjects(released, today, way, path)];
  }

  #compareAnything(released: ts.Type, today: ts.Type, way: Way, path: string): readonly string[] {
    const isNarrower = way === 'read' ? !isAnything(released) && isUnknown(today) : !isAnything(today);
    return isNarrower ? [`${path}: ${this.#show(today)} instead of ${this.#show(released)}`] : [];
  }

  #show(type: ts.Type): string {
    const text = this.#checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation);
    return text.length > 120 ? `${text.slice(0, 117)}...` : text;
  }

  /** Of a generic: what its parameter must be. Without such a bound anything does. */
  #compareParameters(released: ts.Type, today: ts.Type, way: Way, path: string): readonly string[] {
    const bound = (type: ts.Type): ts.Type | undefined => (isParameter(type) ? this.#checker.getBaseConstraintOfType(type) : type);
    const [before, now] = [bound(released), bound(today)];
    if (now === undefined || isAnything(now)) return [];
    if (before === undefined) return way === 'filled' ? [`${path}: only ${this.#show(now)}`] : [];
    return this.compare(before, now, way, path);
  }

  #comparePlain(released: ts.Type, today: ts.Type, way: Way, path: string): readonly string[] {
    const before = membersOf(released).plain.filter((type) => !isNever(type));
    const now = membersOf(today).plain.filter((type) => !isNever(type));
    const fits = (type: ts.Type, into: ts.Type): boolean =>
      this.#checker.isTypeAssignableTo(type, into) || (isParameter(type) && membersOf(into).plain.some(isParameter));
    if (way === 'filled') return before.filter((type) => !fits(type, today)).map((type) => `${path}: ${this.#show(type)} is not accepted`);
    const strange = now.filter((type) => !fits(type, released) && !before.some((other) => isOfOneKind(type, other)));
    return strange.map((type) => `${path}: may be ${this.#show(type)}`);
  }

  #compareObjects(released: ts.Type, today: ts.Type, way: Way, path: string): readonly string[] {
    const before = membersOf(released).objects;
    const now = membersOf(today).objects;
    if (before.length === 0) {
      const isNew = way === 'read' && now.some((type) => !this.#checker.isTypeAssignableTo(type, released));
      return isNew ? [`${path}: may be ${this.#show(now[0] ?? today)}`] : [];
    }
    const kept = before.flatMap((type) => this.#compareWithBest(type, now, way, path, today));
    if (way === 'filled') return kept;
    // One more kind of a list of kinds is an addition. Without kinds, users meet each of them where they knew the released ones.
    if (before.some((type) => this.#tag(type) !== undefined)) return kept;
    return [...kept, ...now.flatMap((type) => likest(before.map((other) => this.#compareObject(other, type, way, path))) ?? [])];
  }

  /** Members of a union are told apart by a field such as `kind`. */
  #tag(type: ts.Type): string | undefined {
    const tags = propertiesOf(this.#checker, type).flatMap((property) => {
      const value = this.#checker.getTypeOfSymbol(property);
      return value.isStringLiteral() ? [`${property.name}=${value.value}`] : [];
    });
    return tags.length === 0 ? undefined : tags.sort().join();
  }

  #compareWithBest(released: ts.Type, candidates: readonly ts.Type[], way: Way, path: string, today: ts.Type): readonly string[] {
    const tag = this.#tag(released);
    // Without a tag, what users fill in goes to the member that has all of its fields.
    const hasFields = (type: ts.Type): boolean =>
      propertiesOf(this.#checker, released).every(({ name }) => type.getProperty(name) !== undefined);
    const alike = candidates.filter((type) => (tag === undefined ? way === 'filled' && hasFields(type) : this.#tag(type) === tag));
    const results = (alike.length > 0 ? alike : candidates).map((type) =>
      this.#compareObject(released, type, way, tag === undefined || candidates.length === 1 ? path : `${path}(${tag})`),
    );
    const best = likest(results);
    if (best !== undefined) return best;
    return this.#checker.isTypeAssignableTo(released, today)
      ? []
      : [`${path}: ${way === 'read' ? 'never' : 'does not accept'} ${this.#show(released)}`];
  }

  #compareObject(released: ts.Type, today: ts.Type, way: Way, path: string): readonly string[] {
    if (released === today) return [];
    const name = (released.aliasSymbol ?? released.symbol)?.name ?? '';
    if (way === 'filled' && HANDED_BACK.test(name)) return this.compare(released, today, 'read', path);
    if (released.symbol !== undefined && released.symbol === today.symbol && isForeign(released))
      return this.#compareArguments(released, today, way, path);
    if (isForeign(released) || isForeign(today)) {
      const fits = way === 'read' ? this.#checker.isTypeAssignableTo(today, released) : this.#checker.isTypeAssignableTo(released, today);
      return fits ? [] : [`${path}: ${this.#show(today)} instead of ${this.#show(released)}`];
    }
    return [
      ...this.#compareProperties(released, today, way, path),
      ...this.#compareCalls(released, today, way, path, ts.SignatureKind.Call),
      ...this.#compareCalls(released, today, way, path, ts.SignatureKind.Construct),
      ...this.#compareIndexes(released, today, way, path),
    ];
  }

  #compareArguments(released: ts.Type, today: ts.Type, way: Way, path: string): readonly string[] {
    const argumentsOf = (type: ts.Type): readonly ts.Type[] =>
      isReference(type) ? this.#checker.getTypeArguments(type) : (type.aliasTypeArguments ?? []);
    const now = argumentsOf(today);
    // What a generator is resumed with goes the other way.
    const wayOf = (index: number): Way => (index === 2 && /Generator$/.test(released.symbol.name) ? opposite(way) : way);
    return argumentsOf(released).flatMap((type, index) => {
      const other = now[index];
      return other === undefined ? [] : this.compare(type, other, wayOf(index), `${path}<${index}>`);
    });
  }

  #compareProperties(released: ts.Type, today: ts.Type, way: Way, path: string): readonly string[] {
    const before = propertiesOf(this.#checker, released);
    const now = new Map(propertiesOf(this.#checker, today).map((property) => [property.name, property]));
    const hasAny = this.#checker.getIndexInfosOfType(today).length > 0;
    const kept = before.flatMap((property) => {
      const other = now.get(property.name);
      const at = `${path}.${property.name.replace(/^__@(\w+)@\d+$/, '[$1]')}`;
      if (other === undefined) return hasAny ? [] : [`${at} is gone`];
      if (way === 'filled' && isOptional(property) && !isOptional(other)) return [`${at} is required`];
      return this.compare(this.#checker.getTypeOfSymbol(property), this.#checker.getTypeOfSymbol(other), way, at);
    });
    if (way === 'read') return kept;
    const known = new Set(before.map(({ name }) => name));
    return [
      ...kept,
      ...[...now.values()].filter((one) => !isOptional(one) && !known.has(one.name)).map(({ name }) => `${path}.${name} is required`),
    ];
  }

  #compareIndexes(released: ts.Type, today: ts.Type, way: Way, path: string): readonly string[] {
    return this.#checker.getIndexInfosOfType(released).flatMap(({ keyType, type }) => {
      const other = this.#checker.getIndexInfoOfType(
        today,
        keyType === this.#checker.getNumberType() ? ts.IndexKind.Number : ts.IndexKind.String,
      );
      return other === undefined ? [`${path}[...] is gone`] : this.compare(type, other.type, way, `${path}[...]`);
    });
  }

  #compareCalls(released: ts.Type, today: ts.Type, way: Way, path: string, kind: ts.SignatureKind): readonly string[] {
    const now = this.#checker.getSignaturesOfType(today, kind);
    return this.#checker.getSignaturesOfType(released, kind).flatMap((signature) => {
      const before = this.#parametersOf(signature);
      // What may be left out can be given by an overload of its own.
      const least = before.filter(({ isRequired }) => isRequired).length;
      const counts = way === 'read' ? before.map((_, index) => index + 1).filter((count) => count > least) : [];
      return [way === 'read' ? least : before.length, ...counts].flatMap(
        (count) => likest(now.map((other) => this.#compareCall(signature, count, other, way, path))) ?? [`${path} cannot be called`],
      );
    });
  }

  /** @param count how many arguments of the released call are looked at */
  #compareCall(released: ts.Signature, count: number, today: ts.Signature, way: Way, path: string): readonly string[] {
    const before = this.#parametersOf(released).slice(0, count);
    const now = this.#parametersOf(today);
    const required = (list: readonly Parameter[]): number => list.filter(({ isRequired }) => isRequired).length;
    const counts =
      way === 'read'
        ? [
            ...(required(now) > count ? [`${path}() needs ${required(now)} arguments`] : []),
            ...(!takes(now, count) ? [`${path}() takes ${now.length} arguments`] : []),
          ]
        : takes(now, required(before))
          ? []
          : [`${path}() is given ${now.length} arguments`];
    const parameters = before.flatMap(({ name, type }, index) => {
      const other = now[index] ?? now.findLast(({ isRest }) => isRest);
      return other === undefined ? [] : this.compare(type, other.type, opposite(way), `${path}(${name})`);
    });
    return [...counts, ...parameters, ...this.compare(released.getReturnType(), today.getReturnType(), way, `${path}()`)];
  }

  #parametersOf(signature: ts.Signature): readonly Parameter[] {
    return signature.parameters.map((parameter) => {
      const declaration = parameter.valueDeclaration;
      const isRest = declaration !== undefined && ts.isParameter(declaration) && declaration.dotDotDotToken !== undefined;
      const isGiven = declaration !== undefined && ts.isParameter(declaration) && this.#checker.isOptionalParameter(declaration);
      const type = this.#checker.getTypeOfSymbol(parameter);
      const element = isRest ? this.#checker.getIndexTypeOfType(type, ts.IndexKind.Number) : undefined;
      return {
        name: parameter.name,
        type: element ?? (isGiven ? this.#checker.getNonNullableType(type) : type),
        isRest,
        isRequired: !isRest && !isGiven,
      };
    });
  }
}

interface Parameter {
  readonly name: string;
  readonly type: ts.Type;
  readonly isRest: boolean;
  readonly isRequired: boolean;
}

const takes = (parameters: readonly Parameter[], count: number): boolean =>
  parameters.length >= count || parameters.some(({ isRest }) => isRest);

const isOptional = (property: ts.Symbol): boolean => (property.flags & ts.SymbolFlags.Optional) !== 0;

/** How deep in a type a difference is. */
const depthOf = (difference: string): number => difference.split(' ')[0]?.match(/[.(<[]/g)?.length ?? 0;

/** Of several that a type may correspond to, the one that is most like it: what differs at its surface is something else. */
const likest = (results: readonly (readonly string[])[]): readonly string[] | undefined =>
  results.toSorted((one, other) => Math.min(...other.map(depthOf)) - Math.min(...one.map(depthOf)) || one.length - other.length)[0];
