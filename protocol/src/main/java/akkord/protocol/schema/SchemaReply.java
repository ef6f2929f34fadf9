package akkord.protocol.schema;

import java.util.List;

/** The registry's reply to a {@link SchemaRequest}. {@code more} says that another page follows. */
public sealed interface SchemaReply extends SchemaMessage {

    record Refused(SchemaError error, String message) implements SchemaReply {}

    sealed interface Registration extends SchemaReply {}

    record Version(SubjectVersion version, SchemaContent schema) implements Registration {}

    /** Nothing was registered: the sender must check the schema against the subject, and repeat the request with {@code basis}. */
    record NeedsCheck(CheckBasis basis, SubjectVersion latest) implements Registration {}

    record Schema(int id, SchemaContent schema) implements SchemaReply {}

    /** @param retiredIds the schemas that no version has any more */
    record VersionsDeleted(List<Integer> versions, List<Integer> retiredIds) implements SchemaReply {}

    record Config(SubjectConfig own, EffectiveConfig effective) implements SchemaReply {}

    record Imported(int versionsAdded) implements SchemaReply {}

    record Subjects(List<Summary> subjects, boolean more) implements SchemaReply {}

    /** @param latest is deleted only if all versions are; {@code versions} then counts the deleted ones, else the others */
    record Summary(SubjectVersion latest, int versions, SchemaType type, CompatibilityLevel compatibility) {}

    record Versions(List<VersionEntry> versions, boolean more) implements SchemaReply {}

    record Referrers(List<Integer> ids, boolean more) implements SchemaReply {}

    /** The next page begins at {@code next}, unless that has reached {@code until}. */
    record Exported(List<VersionEntry> versions, long next, long until) implements SchemaReply {}

    record Remainder(List<SubjectConfig> configs, List<RetiredId> retired, int nextId, boolean more)
            implements SchemaReply {}
}
