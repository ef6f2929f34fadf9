package akkord.protocol.schemas;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.MemoryLimits;
import akkord.protocol.schema.ParsedSize;
import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The limits of schemas and of their payloads; {@code akkord.schema-formats} in reference.conf explains each.
 *
 * @param memory counts the heap that the work on large payloads needs
 */
public record SchemaLimits(
        int schemaBytesMax,
        int referencesMax,
        int schemaDepthMax,
        int payloadDepthMax,
        int decodedBytesMax,
        int jsonValuesMax,
        int stepsMax,
        Duration cpuTimeMax,
        MemoryBudget memory) {

    public static final String PATH = "akkord.schema-formats";

    /** Of a type's full name, or of a subschema's base URI. The libraries keep a copy for everything below it. */
    public static final int NAME_CHARS_MAX = 500;

    /** For programs that have no budget of their own. Each pool for payloads gets an eighth of the heap. */
    private static final MemoryBudget PROCESS_MEMORY = new MemoryBudget(
            new MemoryLimits(Runtime.getRuntime().maxMemory() / 2, 1, Long.MAX_VALUE, 1),
            Runnable::run,
            System::nanoTime);

    /** The same as in reference.conf, for programs that read no settings. */
    public static final SchemaLimits DEFAULTS = new SchemaLimits(
            1 << 20, 100, 100, 100, 8 << 20, 200_000, 1_000_000, Duration.ofSeconds(2), PROCESS_MEMORY);

    /** @param root the node's whole configuration */
    public static SchemaLimits from(Config root) {
        return from(root, PROCESS_MEMORY);
    }

    public static SchemaLimits from(Config root, MemoryBudget memory) {
        Config limits = root.getConfig(PATH);
        return new SchemaLimits(
                Math.toIntExact(limits.getBytes("max-schema-size")),
                limits.getInt("max-references"),
                limits.getInt("max-schema-depth"),
                limits.getInt("max-payload-depth"),
                Math.toIntExact(limits.getBytes("max-decoded-size")),
                limits.getInt("max-json-values"),
                limits.getInt("max-steps"),
                limits.getDuration("max-cpu-time"),
                memory);
    }

    /** @throws InvalidSchemaException if the name is longer than {@link #NAME_CHARS_MAX} */
    public static void checkName(String name) {
        if (name.length() > NAME_CHARS_MAX)
            throw new InvalidSchemaException(
                    "The name " + name.substring(0, 60) + "... has more than " + NAME_CHARS_MAX + " characters.");
    }

    /** @throws InvalidSchemaException if the estimate is above {@link ParsedSize#BYTES_MAX} */
    public static void checkParsedSize(long bytes) {
        if (bytes > ParsedSize.BYTES_MAX)
            throw new InvalidSchemaException("The schema has too many parts: with its references it would take about "
                    + bytes + " bytes of memory; the limit is " + ParsedSize.BYTES_MAX
                    + ", a 25th of the node's heap (AKKORD_HEAP).");
    }

    /** The end of a message that refuses an input: the limit's value and the name of its setting. */
    public static String limit(String setting, long value) {
        return "the limit is " + value + " (" + PATH + "." + setting + ")";
    }
}
