package akkord.protocol.schema;

import java.util.Collection;

/**
 * Estimates the heap of a parsed schema from its punctuation, before it is parsed. The length of the text says little: each
 * {@code {}} of a JSON Schema becomes several hundred bytes.
 */
public final class ParsedSize {

    /** The most for one schema with its references. Several are parsed at a time, and a node's cache holds two of this size. */
    public static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 25;

    private static final int CHAR_BYTES = 4;
    private static final int BLOCK_BYTES = 700;
    private static final int STATEMENT_BYTES = 600;
    private static final int MEMBER_BYTES = 200;

    /** A Protobuf descriptor in base64 has no punctuation. */
    private static final int DESCRIPTOR_CHAR_BYTES = 48;

    private ParsedSize() {}

    public static long of(SchemaType type, String text, Collection<String> references) {
        long bytes = of(type, text);
        for (String reference : references) bytes += of(type, reference);
        return bytes;
    }

    public static long of(SchemaType type, String text) {
        long parts = 0;
        for (int i = 0; i < text.length(); i++)
            parts += switch (text.charAt(i)) {
                case '{' -> BLOCK_BYTES;
                case ';' -> type == SchemaType.PROTOBUF ? STATEMENT_BYTES : 0;
                case ':', ',' -> MEMBER_BYTES;
                default -> 0;
            };
        if (type == SchemaType.PROTOBUF && parts == 0) return (long) DESCRIPTOR_CHAR_BYTES * text.length();
        // Avro keeps no tree of the JSON.
        return (long) CHAR_BYTES * text.length() + (type == SchemaType.AVRO ? parts / 2 : parts);
    }
}
