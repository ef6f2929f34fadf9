package akkord.system.mutation;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.schemas.ParsedSchema;
import akkord.protocol.schemas.PayloadType;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.SchemaSource;
import akkord.protocol.schemas.parser.SchemaParser;
import akkord.protocol.schemas.wire.Envelope;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Avro, Protobuf and JSON Schema. */
@Execution(ExecutionMode.CONCURRENT)
class SchemaMutationTest {

    private static final Map<SchemaType, String> SCHEMAS = Map.of(
            SchemaType.AVRO, """
            {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long", "default": 1},
              {"name": "tags", "type": {"type": "array", "items": "string"}}, {"name": "sizes", "type": {"type": "map", "values": "double"}},
              {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]}},
              {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
              {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
              {"name": "next", "type": ["null", "Order"], "default": null}]}
            """,
            SchemaType.PROTOBUF, """
            syntax = "proto3"; package shop; import "google/protobuf/timestamp.proto"; option java_package = "a\\x41";
            message Order { sint64 id = 1; repeated string tags = 2 [deprecated = true]; map<string, double> sizes = 3; reserved 9 to 11;
              enum State { NEW = 0; PAID = 1; } State state = 4; oneof cost { float price = 5; bytes code = 8; }
              google.protobuf.Timestamp at = 6; Order next = 7; } /* recursive */
            service Shop { rpc Buy (Order) returns (stream Order); }
            """,
            SchemaType.JSON, """
            {"type": "object", "required": ["id"], "properties": {"id": {"type": "integer", "minimum": 1},
              "tags": {"type": "array", "uniqueItems": true, "items": {"pattern": "^([a-z]|\\\\d){1,3}$"}}, "state": {"enum": ["NEW", "PAID"]},
              "price": {"multipleOf": 0.25}, "next": {"anyOf": [{"type": "null"}, {"$ref": "#"}]}}}
            """);

    private static final byte[] ORDER = """
            {"id": 7, "tags": ["a", "bc"], "sizes": {"x": 1.5}, "state": "PAID", "price": 12.25, "at": "2026-01-02T03:04:05Z",
             "next": {"id": 8, "tags": [], "sizes": {}, "state": "NEW", "price": 1, "at": "1970-01-01T00:00:00Z", "next": null}}
            """.getBytes(UTF_8);

    @ParameterizedTest
    @EnumSource
    void schemas(SchemaType type) throws Exception {
        ParsedSchema original = parse(type, SCHEMAS.get(type));
        Mutator.checkText(List.of(SCHEMAS.get(type)), InvalidSchemaException.class, text -> {
            ParsedSchema schema = parse(type, text);
            schema.normalized();
            schema.problemsReading(original);
        });
    }

    @ParameterizedTest
    @EnumSource
    void payloadsThatAreCheckedOrDecoded(SchemaType type) throws Exception {
        PayloadType order = parse(type, SCHEMAS.get(type)).payloadType();
        List<byte[]> payloads = List.of(order.fromJson(ORDER, JsonStyle.PLAIN));
        Mutator.check(payloads, InvalidPayloadException.class, input -> order.check(ByteBuffer.wrap(input)));
        for (JsonStyle style : JsonStyle.values())
            Mutator.check(
                    payloads, InvalidPayloadException.class, input -> order.toJson(ByteBuffer.wrap(input), style));
    }

    @ParameterizedTest
    @EnumSource
    void jsonThatIsEncoded(SchemaType type) throws Exception {
        PayloadType order = parse(type, SCHEMAS.get(type)).payloadType();
        Mutator.check(List.of(ORDER), InvalidPayloadException.class, input -> order.fromJson(input, JsonStyle.PLAIN));
    }

    @Test
    void envelopesWithMessageIndexes() throws Exception {
        ParsedSchema schema = parse(SchemaType.PROTOBUF, SCHEMAS.get(SchemaType.PROTOBUF));
        Mutator.check(
                Mutator.hex("00 00000001 00 0802", "00 00000001 0200 0802"), InvalidPayloadException.class, input -> {
                    Envelope envelope = Envelope.of(ByteBuffer.wrap(input), null);
                    if (envelope != null) envelope.open(schema);
                });
    }

    private static ParsedSchema parse(SchemaType type, String text) {
        return new SchemaParser(SchemaLimits.DEFAULTS).parse(new SchemaSource(type, text, Map.of()));
    }
}
