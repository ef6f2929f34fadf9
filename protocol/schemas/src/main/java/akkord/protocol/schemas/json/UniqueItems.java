package akkord.protocol.schemas.json;

import akkord.protocol.schemas.limits.Steps;
import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.path.NodePath;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Replaces the library's {@code uniqueItems}, which takes quadratic time for items with equal hash codes, and tells 1 from 1.0. */
final class UniqueItems extends BaseKeywordValidator {

    UniqueItems(SchemaLocation location, JsonNode value, Schema parent, SchemaContext context) {
        super(KeywordType.UNIQUE_ITEMS, value, location, parent, context);
    }

    @Override
    public void validate(ExecutionContext run, JsonNode node, JsonNode root, NodePath location) {
        if (!schemaNode.asBoolean() || !node.isArray()) return;
        Steps steps = Validation.stepsOfThread();
        // A set of strings stays fast whatever their hash codes, since strings are comparable.
        Set<String> seen = new HashSet<>();
        for (JsonNode item : node) {
            StringBuilder identity = new StringBuilder();
            describe(item, identity);
            steps.take(1 + identity.length() / 8);
            if (seen.add(identity.toString())) continue;
            run.addError(error().instanceNode(node)
                    .instanceLocation(location)
                    .evaluationPath(run.getEvaluationPath())
                    .locale(run.getExecutionConfig().getLocale())
                    .build());
            return;
        }
    }

    private static void describe(JsonNode value, StringBuilder identity) {
        if (value.isObject()) {
            identity.append('{');
            value.properties().stream().sorted(Map.Entry.comparingByKey()).forEach(member -> {
                identity.append(member.getKey().length()).append(':').append(member.getKey());
                describe(member.getValue(), identity);
            });
        } else if (value.isArray()) {
            identity.append('[');
            value.forEach(element -> describe(element, identity));
        } else if (value.isTextual()) {
            identity.append('"').append(value.textValue().length()).append(':').append(value.textValue());
        } else {
            identity.append('=').append(value.isNumber() ? value.decimalValue().stripTrailingZeros() : value.asText());
        }
        identity.append(';');
    }
}
