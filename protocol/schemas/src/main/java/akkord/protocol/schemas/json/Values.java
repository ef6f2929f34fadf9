package akkord.protocol.schemas.json;

import akkord.protocol.schemas.limits.Steps;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A set of JSON values: those that all of some subschemas accept, and none of some others.
 *
 * @param all closed under {@code allOf}
 * @param decided the unions of which {@code all} already has one branch
 */
record Values(Set<Subschema> all, Set<Subschema> none, Set<Union> decided) {

    /** The {@code anyOf} or {@code oneOf} of a subschema. */
    record Union(Subschema owner, String keyword) {}

    static Values of(List<Subschema> schemas) {
        return new Values(Set.of(), Set.of(), Set.of()).and(schemas);
    }

    Values and(List<Subschema> more) {
        Set<Subschema> accepted = new LinkedHashSet<>(all);
        Set<Subschema> refused = new LinkedHashSet<>(none);
        List<Subschema> open = new ArrayList<>(more);
        for (int i = 0; i < open.size(); i++) {
            Subschema next = open.get(i).target();
            if (next == Subschema.ANYTHING || !accepted.add(next)) continue;
            open.addAll(next.list("allOf"));
            refused.addAll(next.list("not"));
        }
        return new Values(accepted, refused, decided);
    }

    /** One set for each branch of the first undecided union; null if there is none. */
    @Nullable
    List<Values> split(Steps steps) {
        for (Subschema schema : all)
            for (String keyword : List.of("anyOf", "oneOf")) {
                Union union = new Union(schema, keyword);
                if (!schema.list(keyword).isEmpty() && !decided.contains(union))
                    return schema.list(keyword).stream()
                            .map(branch -> choose(union, branch, steps))
                            .toList();
            }
        return null;
    }

    private Values choose(Union union, Subschema branch, Steps steps) {
        Set<Union> nowDecided = new HashSet<>(decided);
        nowDecided.add(union);
        Set<Subschema> refused = new LinkedHashSet<>(none);
        if (union.keyword().equals("oneOf"))
            for (Subschema other : union.owner().list("oneOf")) if (other != branch) refused.add(other);
        steps.take(all.size() + refused.size());
        return new Values(all, refused, nowDecided).and(List.of(branch));
    }

    Set<ValueKind> kinds() {
        Set<ValueKind> kinds = EnumSet.allOf(ValueKind.class);
        all.forEach(schema -> kinds.retainAll(ValueKind.allowedBy(schema)));
        return kinds;
    }

    /** The values themselves, if an {@code enum} or {@code const} lists them; otherwise null. A listed 1 also allows 1.0. */
    @Nullable
    List<JsonNode> listed(Steps steps) {
        List<JsonNode> candidates = new ArrayList<>();
        List<JsonNode> enums = valuesOf("enum");
        if (!valuesOf("const").isEmpty()) candidates.add(valuesOf("const").get(0));
        else if (!enums.isEmpty()) enums.get(0).forEach(candidates::add);
        else return null;
        return candidates.stream()
                .flatMap(value -> Stream.of(
                                withWholeNumbersAs(ValueKind.INTEGER, value),
                                withWholeNumbersAs(ValueKind.WHOLE_DECIMAL, value),
                                value)
                        .distinct())
                .filter(value -> mayContain(value, steps))
                .toList();
    }

    /** An equal value whose whole numbers are all of this kind. */
    static JsonNode withWholeNumbersAs(ValueKind kind, JsonNode value) {
        if (value.isArray()) {
            ArrayNode copy = JsonNodeFactory.instance.arrayNode();
            value.forEach(item -> copy.add(withWholeNumbersAs(kind, item)));
            return copy;
        }
        if (value.isObject()) {
            ObjectNode copy = JsonNodeFactory.instance.objectNode();
            value.properties()
                    .forEach(member -> copy.set(member.getKey(), withWholeNumbersAs(kind, member.getValue())));
            return copy;
        }
        ValueKind present = ValueKind.of(value);
        if (present == kind || !present.isWhole()) return value;
        if (kind == ValueKind.WHOLE_DECIMAL)
            return DecimalNode.valueOf(value.decimalValue().setScale(1));
        // The node types that the parser chooses, because nodes of different types are not equal.
        if (value.canConvertToInt()) return IntNode.valueOf(value.intValue());
        return value.canConvertToLong()
                ? LongNode.valueOf(value.longValue())
                : BigIntegerNode.valueOf(value.bigIntegerValue());
    }

    boolean mayContain(JsonNode value, Steps steps) {
        return all.stream().allMatch(schema -> accepts(schema, value, steps))
                && none.stream().noneMatch(schema -> accepts(schema, value, steps));
    }

    static boolean accepts(Subschema schema, JsonNode value, Steps steps) {
        if (schema.validator == null) return schema == Subschema.ANYTHING;
        return Validation.fault(schema.validator, value, steps) == null;
    }

    /** The keyword's value in each subschema that has it. */
    List<JsonNode> valuesOf(String keyword) {
        return all.stream()
                .map(schema -> schema.values.get(keyword))
                .filter(Objects::nonNull)
                .toList();
    }

    Set<String> required() {
        Set<String> names = new LinkedHashSet<>();
        valuesOf("required").forEach(list -> list.forEach(name -> names.add(name.asText())));
        return names;
    }

    Set<String> propertyNames() {
        Set<String> names = new LinkedHashSet<>();
        all.forEach(schema -> names.addAll(schema.map("properties").keySet()));
        return names;
    }
}
