package akkord.protocol.schema;

/** The rules for names of subjects and of references. */
public final class SubjectNames {

    /** Room for a topic's name and a record's full name. */
    public static final int CHARS_MAX = 512;

    private SubjectNames() {}

    /** @throws SchemaException unless a subject can have this name */
    public static String checked(String subject) {
        if (subject.isEmpty()) throw invalid("a subject's name must not be empty");
        checkedPrefix(subject);
        if (subject.chars().anyMatch(Character::isISOControl))
            throw invalid("a subject's name must not contain control characters");
        return subject;
    }

    /** @throws SchemaException unless a subject's name can begin with this text */
    public static String checkedPrefix(String prefix) {
        if (prefix.length() > CHARS_MAX)
            throw invalid("a subject's name may have " + CHARS_MAX + " characters, not " + prefix.length());
        if (prefix.startsWith(":."))
            throw invalid("\"" + prefix + "\" names a schema context, and this registry has only the default context");
        return prefix;
    }

    private static SchemaException invalid(String message) {
        return new SchemaException(SchemaError.INVALID_SUBJECT, message);
    }
}
