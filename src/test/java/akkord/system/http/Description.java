package akkord.system.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What {@code /openapi.json} says. */
record Description(JsonNode document) {

    record Operation(String method, String path, JsonNode json) {
        @Override
        public String toString() {
            return method + " " + path;
        }
    }

    List<Operation> operations() {
        return document.path("paths").properties().stream()
                .flatMap(path -> path.getValue().properties().stream()
                        .map(method -> new Operation(
                                method.getKey().toUpperCase(Locale.ROOT), path.getKey(), method.getValue())))
                .toList();
    }

    /** Fails for a route, status, media type or field that is not described. */
    void check(String method, String path, Http.Answer answer) {
        if (method.equals("OPTIONS") || method.equals("HEAD")) return;
        String what = method + " " + path + " " + answer.status();
        JsonNode response = answer.status() >= 400
                ? document.at("/components/responses/Error")
                : operations().stream()
                        .filter(each -> each.method().equals(method)
                                && path.matches(each.path().replaceAll("\\{\\w+}", "[^/]+")))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(what + " is not described"))
                        .json()
                        .at("/responses/" + answer.status());
        assertThat(response.isObject()).as(what + " is described").isTrue();
        JsonNode content = response.path("content");
        String type = answer.header("Content-Type").replaceFirst(";.*", "");
        if (content.isEmpty()) assertThat(answer.text()).as(what).isEmpty();
        else if (!content.has(type))
            assertThat(content.has("*/*")).as(what + " may be " + type).isTrue();
        else if (type.endsWith("json")) check(what + " ", content.path(type).path("schema"), answer.json());
    }

    private static void check(String place, JsonNode schema, JsonNode value) {
        if (!schema.has("type")) return;
        String type = value.isIntegralNumber()
                ? "integer|number"
                : value.getNodeType().name().toLowerCase(Locale.ROOT);
        assertThat(schema.get("type").toString()).as(place).containsPattern(type);
        if (value.isArray()) value.forEach(element -> check(place + "[]", schema.path("items"), element));
        if (!value.isObject() || !schema.has("properties")) return;
        for (JsonNode name : schema.path("required"))
            assertThat(value.has(name.asText())).as(place + " has " + name).isTrue();
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            JsonNode described = schema.path("properties").path(field.getKey());
            assertThat(described.isObject())
                    .as(place + "." + field.getKey() + " is described")
                    .isTrue();
            check(place + "." + field.getKey(), described, field.getValue());
        }
    }
}
