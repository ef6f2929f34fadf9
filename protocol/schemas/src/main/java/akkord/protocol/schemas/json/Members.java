package akkord.protocol.schemas.json;

import akkord.protocol.schemas.limits.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Finds the subschemas that apply to a property of an object or to an item of an array. */
final class Members {

    /** {@code unevaluatedProperties} and {@code unevaluatedItems} are estimated so that "compatible" is never wrong. */
    enum Side {
        /** They apply to every member that the subschema itself does not name. */
        READER,
        /** They apply only where no other subschema can have evaluated a member. */
        WRITER
    }

    private final Function<String, BoundedPattern> patterns;
    private final Steps steps;

    Members(Function<String, BoundedPattern> patterns, Steps steps) {
        this.patterns = patterns;
        this.steps = steps;
    }

    List<Subschema> ofProperty(Subschema object, String name, Side side) {
        steps.take();
        List<Subschema> found = new ArrayList<>();
        Subschema named = object.map("properties").get(name);
        if (named != null) found.add(named);
        object.map("patternProperties").forEach((pattern, schema) -> {
            if (patterns.apply(pattern).matches(name, steps)) found.add(schema);
        });
        return found.isEmpty() ? List.of(ofOtherProperties(object, side)) : found;
    }

    Values ofProperty(Values objects, String name) {
        return Values.of(objects.all().stream()
                .flatMap(object -> ofProperty(object, name, Side.WRITER).stream())
                .toList());
    }

    Subschema ofOtherProperties(Subschema object, Side side) {
        return rest(object, "additionalProperties", "unevaluatedProperties", side);
    }

    Subschema ofItem(Subschema array, int index, Side side) {
        steps.take();
        List<Subschema> prefix = array.list("prefixItems");
        return index < prefix.size() ? prefix.get(index) : rest(array, "items", "unevaluatedItems", side);
    }

    Values ofItem(Values arrays, int index) {
        return Values.of(arrays.all().stream()
                .map(array -> ofItem(array, index, Side.WRITER))
                .toList());
    }

    private static Subschema rest(Subschema schema, String keyword, String unevaluated, Side side) {
        Subschema rest = schema.one(keyword);
        if (rest == null && (side == Side.READER || evaluatesAlone(schema))) rest = schema.one(unevaluated);
        return rest == null ? Subschema.ANYTHING : rest;
    }

    private static boolean evaluatesAlone(Subschema schema) {
        return schema.inPlace().isEmpty() && schema.one("contains") == null;
    }
}
