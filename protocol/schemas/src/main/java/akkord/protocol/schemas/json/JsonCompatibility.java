package akkord.protocol.schemas.json;

import static akkord.protocol.schemas.Incompatibility.below;

import akkord.protocol.schemas.Incompatibility;
import akkord.protocol.schemas.json.Members.Side;
import akkord.protocol.schemas.limits.JsonInput;
import akkord.protocol.schemas.limits.Steps;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Proves that the reader accepts every value that the writer accepts. The writer's values are split by union branch and by kind, and
 * each part must satisfy each of the reader's keywords. What cannot be proved is reported as incompatible.
 */
final class JsonCompatibility {

    /** How many levels of properties are searched for one that tells two objects apart. */
    private static final int DISCRIMINATOR_DEPTH = 2;

    private record Goal(Subschema reader, Values writer) {}

    private final Steps steps;
    private final Members members;
    private final Equivalence equivalence;

    /** Goals that are being proved. A recursive schema meets them again inside a smaller value, where they may be assumed. */
    private final Set<Goal> assumed = new HashSet<>();

    private JsonCompatibility(Function<String, BoundedPattern> patterns, Steps steps) {
        this.steps = steps;
        this.members = new Members(patterns, steps);
        this.equivalence = new Equivalence(steps);
    }

    static List<Incompatibility> problems(
            Subschema reader, Subschema writer, Function<String, BoundedPattern> patterns, Steps steps) {
        try {
            return new JsonCompatibility(patterns, steps)
                    .member(reader, Values.of(List.of(writer)), "").stream()
                            .distinct()
                            .limit(Incompatibility.REPORTED_MAX)
                            .toList();
        } catch (Steps.Exhausted exhausted) {
            return problem("", "comparing the schemas " + exhausted.getMessage());
        } catch (BoundedPattern.GaveUp gaveUp) {
            return problem("", String.valueOf(gaveUp.getMessage()));
        } catch (StackOverflowError tooDeep) {
            return problem("", "the subschemas refer to each other in too long a chain to be compared");
        }
    }

    /** Compares the whole value, or one of its properties or items. */
    private List<Incompatibility> member(Subschema reader, Values writer, String path) {
        Goal goal = new Goal(reader.target(), writer);
        if (!assumed.add(goal)) return List.of();
        try {
            return values(goal.reader(), writer, path);
        } finally {
            assumed.remove(goal);
        }
    }

    private List<Incompatibility> values(Subschema reader, Values writer, String path) {
        if (isImplied(reader, writer) || writer.kinds().isEmpty()) return List.of();
        List<JsonNode> listed = writer.listed(steps);
        if (listed != null) return listed(reader, listed, path);
        List<Incompatibility> problems = new ArrayList<>();
        List<Values> branches = writer.split(steps);
        if (branches != null) {
            for (Values branch : branches) add(problems, values(reader, branch, path));
            return problems;
        }
        List<String> refused = new ArrayList<>();
        for (ValueKind kind : writer.kinds()) {
            if (mayAccept(reader, kind)) add(problems, kind(reader, writer, kind, path));
            else if (kind != ValueKind.WHOLE_DECIMAL || mayAccept(reader, ValueKind.INTEGER))
                refused.add(kind.phrase());
        }
        if (!refused.isEmpty())
            add(
                    problems,
                    problem(path, "the writer allows " + String.join(" or ", refused) + ", and the reader does not"));
        return problems;
    }

    private boolean isImplied(Subschema reader, Values writer) {
        steps.take();
        return reader.target() == Subschema.ANYTHING
                || writer.all().stream().anyMatch(given -> equivalence.holds(reader, given));
    }

    private List<Incompatibility> listed(Subschema reader, List<JsonNode> values, String path) {
        Set<JsonNode> reported = new HashSet<>();
        return values.stream()
                .filter(value -> !Values.accepts(reader, value, steps))
                .filter(value -> reported.add(Values.withWholeNumbersAs(ValueKind.INTEGER, value)))
                .limit(Incompatibility.REPORTED_MAX)
                .map(value -> new Incompatibility(
                        path, "the writer allows " + JsonInput.describe(value) + ", and the reader does not"))
                .toList();
    }

    private boolean mayAccept(Subschema schema, ValueKind kind) {
        steps.take();
        return ValueKind.allowedBy(schema).contains(kind)
                && schema.list("allOf").stream().allMatch(part -> mayAccept(part, kind))
                && Stream.of("anyOf", "oneOf")
                        .map(schema::list)
                        .allMatch(union -> union.isEmpty() || union.stream().anyMatch(part -> mayAccept(part, kind)));
    }

    /** Compares the writer's values of one kind. */
    private List<Incompatibility> kind(Subschema reader, Values writer, ValueKind kind, String path) {
        if (isImplied(reader, writer)) return List.of();
        if (kind == ValueKind.NULL || kind == ValueKind.BOOLEAN) {
            Stream<JsonNode> all = kind == ValueKind.NULL
                    ? Stream.of(NullNode.getInstance())
                    : Stream.of(BooleanNode.TRUE, BooleanNode.FALSE);
            return listed(
                    reader, all.filter(value -> writer.mayContain(value, steps)).toList(), path);
        }
        if (!mayAccept(reader, kind))
            return problem(path, "the writer allows " + kind.phrase() + ", and the reader does not");
        if (reader.values.containsKey("enum") || reader.values.containsKey("const"))
            return problem(path, "the reader allows only the values that it lists, and the writer allows others");
        List<Incompatibility> problems = new ArrayList<>();
        for (String reason : Bounds.broken(reader, writer, kind)) add(problems, problem(path, reason));
        if (kind == ValueKind.OBJECT) add(problems, objects(reader, writer, path));
        if (kind == ValueKind.ARRAY) add(problems, arrays(reader, writer, path));
        for (Subschema part : reader.list("allOf")) add(problems, kind(part, writer, kind, path));
        add(problems, union(reader, "anyOf", writer, kind, path));
        add(problems, union(reader, "oneOf", writer, kind, path));
        Subschema not = reader.one("not");
        if (not != null && !excludes(not, writer, kind, DISCRIMINATOR_DEPTH))
            add(problems, problem(path, "the reader's \"not\" may refuse values of the writer"));
        add(problems, condition(reader, writer, kind, path));
        return problems;
    }

    /** If no branch fits, reports the problems of the branch that has the fewest. */
    private List<Incompatibility> union(Subschema reader, String keyword, Values writer, ValueKind kind, String path) {
        List<Subschema> branches = reader.list(keyword).stream()
                .filter(branch -> mayAccept(branch, kind))
                .toList();
        for (Subschema branch : branches)
            if (isImplied(branch, writer))
                return keyword.equals("oneOf") ? alone(branch, branches, writer, kind, path) : List.of();
        List<List<Incompatibility>> attempts = new ArrayList<>();
        for (Subschema branch : branches) {
            List<Incompatibility> problems = kind(branch, writer, kind, path);
            if (problems.isEmpty())
                return keyword.equals("oneOf") ? alone(branch, branches, writer, kind, path) : problems;
            attempts.add(problems);
        }
        return attempts.stream().min(Comparator.comparingInt(List::size)).orElse(List.of());
    }

    private List<Incompatibility> alone(
            Subschema chosen, List<Subschema> branches, Values writer, ValueKind kind, String path) {
        List<Subschema> others = new ArrayList<>(branches);
        others.remove(chosen);
        return others.stream().allMatch(other -> excludes(other, writer, kind, DISCRIMINATOR_DEPTH))
                ? List.of()
                : problem(
                        path,
                        "a value of the writer may match several branches of the reader's oneOf; anyOf would allow that");
    }

    private List<Incompatibility> condition(Subschema reader, Values writer, ValueKind kind, String path) {
        Subschema condition = reader.one("if");
        if (condition == null) return List.of();
        List<Subschema> whenTrue = new ArrayList<>(List.of(condition));
        List<Subschema> whenFalse = new ArrayList<>();
        for (Subschema given : writer.all()) {
            Subschema same = given.one("if");
            if (same == null || !equivalence.holds(condition, same)) continue;
            whenTrue.addAll(given.list("then"));
            whenFalse.addAll(given.list("else"));
        }
        List<Incompatibility> problems = new ArrayList<>();
        Subschema then = reader.one("then");
        if (then != null && !excludes(condition, writer, kind, DISCRIMINATOR_DEPTH))
            add(problems, kind(then, writer.and(whenTrue), kind, path));
        Subschema otherwise = reader.one("else");
        if (otherwise != null && !kind(condition, writer, kind, path).isEmpty())
            add(problems, kind(otherwise, writer.and(whenFalse), kind, path));
        return problems;
    }

    private List<Incompatibility> objects(Subschema reader, Values writer, String path) {
        List<Incompatibility> problems = new ArrayList<>();
        Set<String> present = writer.required();
        for (JsonNode name : reader.values.getOrDefault("required", NullNode.getInstance()))
            if (!present.contains(name.asText()))
                add(problems, problem(below(path, name.asText()), "the reader requires it, and the writer does not"));
        Set<String> written = writer.propertyNames();
        Set<String> names = new LinkedHashSet<>(reader.map("properties").keySet());
        names.addAll(written);
        for (String name : names)
            add(problems, property(reader, writer, name, written.contains(name), below(path, name)));
        add(problems, otherProperties(reader, writer, path));
        add(problems, dependencies(reader, writer, path));
        Subschema naming = reader.one("propertyNames");
        if (naming != null) {
            Values given = Values.of(writer.all().stream()
                    .flatMap(object -> object.list("propertyNames").stream())
                    .toList());
            if (!member(naming, given, path).isEmpty()
                    && !kind(naming, given, ValueKind.STRING, path).isEmpty())
                add(problems, problem(path, "the reader's propertyNames may refuse names that the writer allows"));
        }
        return problems;
    }

    private List<Incompatibility> property(
            Subschema reader, Values writer, String name, boolean isWritten, String path) {
        Values values = members.ofProperty(writer, name);
        List<Incompatibility> problems = new ArrayList<>();
        for (Subschema read : members.ofProperty(reader, name, Side.READER)) {
            List<Incompatibility> found = member(read, values, path);
            if (found.isEmpty()) continue;
            if (read == Subschema.NOTHING)
                return problem(path, "the writer allows this property, and the reader does not");
            if (!isWritten && values.all().isEmpty())
                return problem(
                        path,
                        "only the reader describes this property, but the writer's object is open, so its records may"
                                + " already have it with any value; a property can be added only to an object with"
                                + " \"additionalProperties\": false");
            add(problems, found);
        }
        return problems;
    }

    /** The properties that neither side names. */
    private List<Incompatibility> otherProperties(Subschema reader, Values writer, String path) {
        List<Incompatibility> problems = new ArrayList<>();
        Map<String, Subschema> patterns = reader.map("patternProperties");
        patterns.forEach((pattern, read) -> {
            List<Subschema> given = new ArrayList<>();
            for (Subschema object : writer.all()) {
                Map<String, Subschema> its = object.map("patternProperties");
                if (its.isEmpty()) given.add(members.ofOtherProperties(object, Side.WRITER));
                else if (its.containsKey(pattern)) given.add(its.get(pattern));
            }
            add(problems, member(read, Values.of(given), below(path, "/" + pattern + "/")));
        });
        Subschema rest = members.ofOtherProperties(reader, Side.READER);
        // It is enough that one of the writer's subschemas bounds them.
        List<Incompatibility> fewest = member(rest, Values.of(List.of()), below(path, "*"));
        for (Subschema object : writer.all()) {
            List<Subschema> sources = new ArrayList<>(List.of(members.ofOtherProperties(object, Side.WRITER)));
            object.map("patternProperties").forEach((pattern, given) -> {
                if (!patterns.containsKey(pattern)) sources.add(given);
            });
            List<Incompatibility> found = new ArrayList<>();
            for (Subschema given : sources) add(found, member(rest, Values.of(List.of(given)), below(path, "*")));
            if (found.size() <= fewest.size()) fewest = found;
        }
        if (rest == Subschema.NOTHING && !fewest.isEmpty())
            fewest = problem(path, "the writer allows additional properties, and the reader does not");
        add(problems, fewest);
        return problems;
    }

    private List<Incompatibility> dependencies(Subschema reader, Values writer, String path) {
        List<Incompatibility> problems = new ArrayList<>();
        for (Map.Entry<String, JsonNode> rule : reader.values
                .getOrDefault("dependentRequired", NullNode.getInstance())
                .properties()) {
            if (members.ofProperty(writer, rule.getKey()).kinds().isEmpty()) continue;
            Set<String> present = writer.required();
            writer.valuesOf("dependentRequired")
                    .forEach(given -> given.path(rule.getKey()).forEach(name -> present.add(name.asText())));
            for (JsonNode name : rule.getValue())
                if (!present.contains(name.asText()))
                    add(
                            problems,
                            problem(
                                    below(path, name.asText()),
                                    "the reader requires it together with " + rule.getKey()
                                            + ", and the writer does not"));
        }
        reader.map("dependentSchemas").forEach((name, read) -> {
            if (members.ofProperty(writer, name).kinds().isEmpty()) return;
            List<Subschema> given = writer.all().stream()
                    .map(object -> object.map("dependentSchemas").get(name))
                    .filter(Objects::nonNull)
                    .toList();
            add(problems, kind(read, writer.and(given), ValueKind.OBJECT, path));
        });
        return problems;
    }

    private List<Incompatibility> arrays(Subschema reader, Values writer, String path) {
        List<Incompatibility> problems = new ArrayList<>();
        int prefix = Stream.concat(Stream.of(reader), writer.all().stream())
                .mapToInt(array -> array.list("prefixItems").size())
                .max()
                .orElse(0);
        double itemsMax = writer.valuesOf("maxItems").stream()
                .mapToDouble(JsonNode::doubleValue)
                .min()
                .orElse(Double.POSITIVE_INFINITY);
        for (int i = 0; i <= prefix && i < itemsMax; i++)
            add(
                    problems,
                    member(
                            members.ofItem(reader, i, Side.READER),
                            members.ofItem(writer, i),
                            path + (i < prefix ? "[" + i + "]" : "[]")));
        Subschema contained = reader.one("contains");
        if (contained != null && writer.all().stream().noneMatch(array -> containsAlike(reader, contained, array)))
            add(problems, problem(path, "the reader has a \"contains\" that the writer does not have"));
        return problems;
    }

    private boolean containsAlike(Subschema reader, Subschema contained, Subschema writer) {
        Subschema given = writer.one("contains");
        return given != null
                && equivalence.holds(contained, given)
                && Stream.of("minContains", "maxContains")
                        .allMatch(bound -> Objects.equals(reader.values.get(bound), writer.values.get(bound)));
    }

    /** Whether the subschema is known to accept none of the writer's values of this kind. */
    private boolean excludes(Subschema schema, Values writer, ValueKind kind, int depth) {
        if (!mayAccept(schema, kind)) return true;
        for (Subschema refused : writer.none()) if (equivalence.holds(schema, refused)) return true;
        Values other = Values.of(List.of(schema));
        List<JsonNode> listed = other.listed(steps);
        if (listed != null)
            return listed.stream().noneMatch(value -> ValueKind.of(value) == kind && writer.mayContain(value, steps));
        if (kind != ValueKind.OBJECT || depth == 0) return false;
        Set<String> present = writer.required();
        present.addAll(other.required());
        return present.stream()
                .anyMatch(name ->
                        areDisjoint(members.ofProperty(other, name), members.ofProperty(writer, name), depth - 1));
    }

    private boolean areDisjoint(Values one, Values other, int depth) {
        List<JsonNode> listed = other.listed(steps);
        if (listed != null) return listed.stream().noneMatch(value -> one.mayContain(value, steps));
        return other.kinds().stream()
                .allMatch(kind -> one.all().stream().anyMatch(schema -> excludes(schema, other, kind, depth)));
    }

    private static List<Incompatibility> problem(String path, String reason) {
        return List.of(new Incompatibility(path, reason));
    }

    private static void add(List<Incompatibility> problems, List<Incompatibility> more) {
        if (problems.size() < Incompatibility.REPORTED_MAX) problems.addAll(more);
    }
}
