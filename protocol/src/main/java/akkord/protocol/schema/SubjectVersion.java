package akkord.protocol.schema;

/**
 * One version of a subject.
 *
 * @param id the id of its schema
 * @param deleted whether it is soft-deleted
 */
public record SubjectVersion(String subject, int version, int id, boolean deleted) {

    /** In a request, in place of a version number: the highest version. */
    public static final int LATEST = -1;
}
