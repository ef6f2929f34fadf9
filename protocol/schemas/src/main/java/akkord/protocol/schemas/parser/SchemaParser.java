package akkord.protocol.schemas.parser;

import akkord.protocol.schema.ParsedSize;
import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.ParsedSchema;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.SchemaSource;
import akkord.protocol.schemas.avro.AvroSchema;
import akkord.protocol.schemas.json.JsonSchema;
import akkord.protocol.schemas.protobuf.ProtobufSchema;
import com.google.common.base.Utf8;

/** Parses schemas of all formats. Thread-safe. A format's library is loaded with its first schema. */
public final class SchemaParser {

    private final SchemaLimits limits;

    public SchemaParser(SchemaLimits limits) {
        this.limits = limits;
    }

    /**
     * Takes milliseconds, and far longer for a format's first schema, so it does not belong on an event loop.
     *
     * @throws InvalidSchemaException with the cause, and with the limit if one is exceeded
     */
    public ParsedSchema parse(SchemaSource source) {
        checkSize(source);
        try {
            ParsedSchema parsed =
                    switch (source.type()) {
                        case AVRO -> AvroSchema.parse(source, limits);
                        case PROTOBUF -> ProtobufSchema.parse(source, limits);
                        case JSON -> JsonSchema.parse(source, limits);
                    };
            // The registry stores this form and must be able to parse it again. It can be longer than the source.
            checkSize(new SchemaSource(source.type(), parsed.canonical(), source.references()));
            return parsed;
        } catch (StackOverflowError tooDeep) {
            // The libraries follow references between types by recursion, which the depth of the text does not bound.
            throw new InvalidSchemaException("The schema's types refer to each other in too long a chain.");
        }
    }

    private void checkSize(SchemaSource source) {
        if (source.references().size() > limits.referencesMax())
            throw new InvalidSchemaException(
                    "The schema has " + source.references().size()
                            + " direct and indirect references; "
                            + SchemaLimits.limit("max-references", limits.referencesMax()) + ".");
        long bytes = bytesOf(source.text());
        for (String text : source.references().values()) bytes += bytesOf(text);
        if (bytes > limits.schemaBytesMax())
            throw new InvalidSchemaException("The schema has " + bytes + " bytes with its references; "
                    + SchemaLimits.limit("max-schema-size", limits.schemaBytesMax()) + ".");
        SchemaLimits.checkParsedSize(
                ParsedSize.of(source.type(), source.text(), source.references().values()));
    }

    private static int bytesOf(String text) {
        try {
            return Utf8.encodedLength(text);
        } catch (IllegalArgumentException unpaired) {
            throw new InvalidSchemaException("The schema is not valid Unicode: " + unpaired.getMessage() + ".");
        }
    }
}
