package akkord.protocol.door.http;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** The shape of a body, in the keywords of JSON Schema. Immutable. */
public final class Schema {

    public static final Schema ANY = new Schema(Json.object());
    public static final Schema TEXT = ofType("string");
    public static final Schema INTEGER = ofType("integer").keyword("format", "int64");
    public static final Schema NUMBER = ofType("number");
    public static final Schema BOOLEAN = ofType("boolean");
    public static final Schema OBJECT = ofType("object");

    private final ObjectNode keywords;

    private Schema(ObjectNode keywords) {
        this.keywords = keywords;
    }

    public static Schema arrayOf(Schema items) {
        return new Schema(ofType("array").json().set("items", items.keywords));
    }

    /** Returns this object schema with an additional required field. */
    public Schema with(String name, Schema field) {
        ObjectNode more = optional(name, field).json();
        more.withArrayProperty("required").add(name);
        return new Schema(more);
    }

    public Schema optional(String name, Schema field) {
        ObjectNode more = json();
        more.withObjectProperty("properties").set(name, field.keywords);
        return new Schema(more);
    }

    public Schema orNull() {
        ObjectNode more = json();
        if (keywords.has("type"))
            more.putArray("type").add(keywords.get("type")).add("null");
        return new Schema(more);
    }

    public Schema meaning(String description) {
        return keyword("description", description);
    }

    ObjectNode json() {
        return keywords.deepCopy();
    }

    private static Schema ofType(String type) {
        return ANY.keyword("type", type);
    }

    private Schema keyword(String name, String value) {
        return new Schema(json().put(name, value));
    }
}
