package akkord.protocol.schema;

import org.jspecify.annotations.Nullable;

/**
 * Selects the versions of a list.
 *
 * @param subject null for all subjects that begin with {@code prefix}
 * @param id null for all schemas
 * @param latestOnly keeps only each subject's highest version of those that {@code deleted} admits
 */
public record VersionFilter(
        @Nullable String subject, String prefix, @Nullable Integer id, Deleted deleted, boolean latestOnly) {

    /** The subject's versions that are not deleted. */
    public static VersionFilter ofSubject(String subject) {
        return new VersionFilter(subject, "", null, Deleted.EXCLUDE, false);
    }

    /** The versions that have this schema, including the soft-deleted ones. */
    public static VersionFilter ofId(int id) {
        return new VersionFilter(null, "", id, Deleted.INCLUDE, false);
    }
}
