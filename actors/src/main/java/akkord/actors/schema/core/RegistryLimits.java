package akkord.actors.schema.core;

/**
 * The limits of {@code akkord.schema-registry} that the rules apply.
 *
 * @param heapBytesMax for {@link RegistryState#heapBytes}
 * @param versionsMax of one subject, including the soft-deleted ones
 */
public record RegistryLimits(long heapBytesMax, int versionsMax) {}
